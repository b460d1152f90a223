using System.Security.Cryptography.X509Certificates;

namespace ActorUdp.Security;

/// <summary>What the connections with another node say about its keys. Keys are as in <see cref="Issuer.KeyOf"/>.</summary>
/// <param name="Name">Its address.</param>
/// <param name="IsKnown">Whether it has answered this node. Otherwise, it may use any key.</param>
/// <param name="Uses">The keys that have issued its certificates.</param>
/// <param name="Accepts">The keys of this node's certificates that it has accepted.</param>
internal sealed record KeyUser(string Name, bool IsKnown, IReadOnlyList<string> Uses, IReadOnlyList<string> Accepts);

/// <summary>The nodes that this one must not lose: the other members of its cluster, or else the connected peers.</summary>
internal sealed record KeyUsers(IReadOnlyList<KeyUser> Nodes, bool AreMembers)
{
    public static KeyUsers None { get; } = new([], AreMembers: false);
}

/// <summary>
/// Decides which keys a node uses while its files change. A rotation has three steps: trust the new key, use it, and remove the
/// old one. A step applies at once if the files have shown the step before it, so no peer can keep a stolen key in force.
/// Otherwise, it waits until no other node is cut off by it. It has no clock and no files. One thread at a time may use it.
/// </summary>
internal sealed class KeyRotation
{
    // Step 1 was taken for these keys: the files have listed them beside the key that this node uses.
    private readonly HashSet<string> _added;

    // Step 2 was taken for these keys: the files have replaced them by another key, and still list them.
    private readonly HashSet<string> _replaced;

    // Authorities that the files no longer list, although step 2 wasn't taken.
    private readonly List<X509Certificate2> _kept = [];

    // The nodes that may refuse the certificate in the files, because step 1 wasn't taken.
    private readonly HashSet<string> _waitsFor = [];

    private NodeKeys _files;

    // The last keys whose certificate the other nodes accept.
    private NodeKeys _accepted;

    public KeyRotation(NodeKeys files)
    {
        InUse = _accepted = _files = files;
        _added = [.. files.Authorities.Keys];
        _replaced = [.. files.Authorities.Keys.Where(key => key != files.Issuer.RootKey)];
    }

    public NodeKeys InUse { get; private set; }

    /// <summary>Which step is missing, and what to do; null if the files apply as they are.</summary>
    public string? MissingStep { get; private set; }

    /// <summary>The files have a new content, which is valid. Call <see cref="Settle"/> next.</summary>
    public void Change(NodeKeys files)
    {
        var (listed, own, next) = (files.Authorities.Keys, _accepted.Issuer.RootKey, files.Issuer.RootKey);
        _replaced.UnionWith(_kept.Select(KeyOf).Where(listed.Contains));
        var isOwnRemoved = own is null || (_replaced.Contains(own) && !listed.Contains(own));
        if (isOwnRemoved || next is null || next == own || _added.Contains(next))
        {
            _accepted = files;
            if (next is null || _added.Contains(next))
                _replaced.UnionWith(((string?[])[own, _files.Issuer.RootKey]).OfType<string>().Where(listed.Contains));
        }
        _kept.Clear();
        _kept.AddRange(InUse.Authorities.Certificates
            .Where(one => !listed.Contains(KeyOf(one)) && !_replaced.Contains(KeyOf(one))));
        _replaced.RemoveWhere(key => key == next || !listed.Contains(key));
        _added.IntersectWith(listed);
        _added.UnionWith(listed.Where(key => key != next));
        _files = files;
    }

    /// <summary>Applies what no longer cuts a node off.</summary>
    /// <param name="users">The other nodes.</param>
    /// <param name="now">The time at which certificates must be valid.</param>
    public void Settle(KeyUsers users, DateTimeOffset now)
    {
        // A node without a connection may already refuse the old certificate, so it only counts if it was seen with the old key.
        string[] refusing = _accepted == _files || _accepted.Certificate.Certificate.NotAfter <= now.LocalDateTime
            ? []
            : [.. users.Nodes
                .Where(node => node.Uses.Count > 0 || _waitsFor.Contains(node.Name))
                .Where(node => !node.Uses.Concat(node.Accepts).Contains(_files.Issuer.RootKey))
                .Select(node => node.Name)];
        _waitsFor.Clear();
        _waitsFor.UnionWith(refusing);
        if (refusing is [])
            _accepted = _files;
        _kept.RemoveAll(one => KeyOf(one) != _accepted.Issuer.RootKey && !users.Nodes.Any(node => MayUse(node, one)));

        // Without a cluster, the connected peers say nothing about those that connect next.
        var own = users.AreMembers ? _accepted : _files;
        InUse = own with
        {
            Authorities = _kept is [] ? _files.Authorities : new([.. _files.Authorities.Certificates, .. _kept]),
            Next = own == _files ? null : _files,
        };
        MissingStep = refusing is not [] ? FirstStepIsMissing(refusing)
            : _kept is not [] ? SecondStepIsMissing(users.Nodes.Where(node => _kept.Exists(one => MayUse(node, one))))
            : null;
    }

    private static string KeyOf(X509Certificate2 authority) => Issuer.KeyOf(authority.PublicKey);

    private static bool MayUse(KeyUser node, X509Certificate2 authority) => !node.IsKnown || node.Uses.Contains(KeyOf(authority));

    private string FirstStepIsMissing(string[] nodes) =>
        "The rotation of the TLS keys has skipped step 1: "
        + (_files.AreSecrets ? "add the new secret as the second line" : "add the new authority to the trusted ones")
        + $", on all nodes. These nodes haven't accepted {_files.Issuer.Name} yet: {NodeNames.Of(nodes)}. Until they do, "
        + $"{(InUse.Next is null ? "their open connections keep" : "this node keeps")} {_accepted.Issuer.Name}.";

    private string SecondStepIsMissing(IEnumerable<KeyUser> nodes) =>
        "The rotation of the TLS keys has skipped step 2: "
        + (_files.AreSecrets ? "swap the lines of the secrets" : "replace the certificates")
        + $", on all nodes, before you remove {string.Join(", ", _kept.Select(Issuer.NameOf).Distinct())}. This node still "
        + $"trusts that key while these nodes may use it: {NodeNames.Of(nodes.Select(node => node.Name))}. If it was stolen, "
        + "add it again as the last entry, wait until this node has read that, and then remove it.";
}
