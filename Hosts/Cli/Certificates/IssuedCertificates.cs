namespace ActorUdp.Cli.Certificates;

/// <summary>The result of <c>actorudp certificates</c>.</summary>
/// <param name="Trusted">The names of the authorities that nodes trust, the newest first.</param>
/// <param name="Issuer">The authority that has issued the certificates.</param>
/// <param name="IsNewAuthority">Whether the newest authority was created.</param>
/// <param name="Nodes">The new certificates.</param>
internal sealed record IssuedCertificates(
    IReadOnlyList<string> Trusted, string Issuer, bool IsNewAuthority, IReadOnlyList<IssuedCertificate> Nodes);

/// <summary>A new certificate.</summary>
/// <param name="Node">Its node.</param>
/// <param name="Hosts">Its host names and IP addresses.</param>
/// <param name="ValidUntil">When it expires, in UTC.</param>
internal sealed record IssuedCertificate(NodeFolder Node, IReadOnlyList<string> Hosts, DateTime ValidUntil);
