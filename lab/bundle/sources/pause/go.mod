module quorum.test/pause

go 1.27.0
