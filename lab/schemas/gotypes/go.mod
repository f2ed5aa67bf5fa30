module quorum.test/schemas/gotypes

go 1.22
