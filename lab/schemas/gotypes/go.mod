module quorum.test/schemas/gotypes

go 1.27.0
