package migrate

// AsidePrefix begins the name of a directory in which a killed run of settle 0.10 or 0.11 has left outputs. The files in it are
// neither inputs nor outputs. Package aside puts them back.
const AsidePrefix = ".settle-aside-"
