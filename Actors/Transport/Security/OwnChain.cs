using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ActorUdp.Security;

/// <summary>
/// Completes the chain of this node's certificate, because peers download nothing. Warns if this node's own rules would refuse
/// the chain. That is no error, because peers may trust other authorities. One thread at a time may use it.
/// </summary>
internal sealed class OwnChain(PeerRules rules, Func<TrustedAuthorities> authorities, ILoggingAdapter log)
{
    // The most refreshes between two attempts to complete a chain.
    private const int LongestPause = 32;

    private static readonly TimeSpan _downloadTimeout = TimeSpan.FromSeconds(5);

    private (NodeCertificate, TrustedAuthorities)? _checked;
    private NodeCertificate? _completed;
    private bool _isPartial;
    private int _refreshes;

    /// <summary>Why the rules refuse the last chain; null if they don't.</summary>
    public string? Problem { get; private set; }

    /// <summary>Returns the certificate with all intermediate ones that can be found. Called for each refresh.</summary>
    public Loaded<NodeCertificate> Complete(Loaded<NodeCertificate> loaded)
    {
        var state = (loaded.Value, authorities());
        _refreshes = state.Equals(_checked) ? _refreshes + 1 : 0;
        if (_refreshes == 0 || (_isPartial && (int.IsPow2(_refreshes) || _refreshes % LongestPause == 0)))
        {
            string? problem;
            try
            {
                (_completed, problem) = Build(loaded.Value);
            }
            catch (CryptographicException e)
            {
                (_completed, problem) = (loaded.Value, $"The chain of {loaded.Value} can't be checked: {e.Message}");
            }
            if (problem is not null && problem != Problem)
                log.Warning("{Problem}", problem);
            (_checked, Problem) = (state, problem);
            rules.Intermediates = [.. _completed.Context.IntermediateCertificates];
        }
        return loaded with { Value = _completed! };
    }

    private (NodeCertificate, string? Problem) Build(NodeCertificate own)
    {
        // The policy has the intermediate certificates of the previous chain. Renewed ones come first.
        using var chain = new X509Chain { ChainPolicy = rules.ChainPolicy() };
        foreach (var certificate in own.Context.IntermediateCertificates)
            chain.ChainPolicy.ExtraStore.Insert(0, certificate);
        if (IsPartial(chain, own.Certificate))
            chain.ChainPolicy.ExtraStore.AddRange(Download(own.Certificate, chain.ChainPolicy.ExtraStore));
        _isPartial = IsPartial(chain, own.Certificate);
        var problem = rules.ProblemOfOwn(chain) is { } rule
            ? "Nodes that trust the same authorities refuse this node's certificate, "
                + $"{NodeCertificate.Describe(own.Certificate)}: {rule}"
            : null;
        return (own.With(IssuersIn(chain)), problem);
    }

    private static X509Certificate2Collection Download(X509Certificate2 certificate, X509Certificate2Collection known)
    {
        // No authority is trusted, because .NET on Linux saves the downloads of a trusted chain in the user's store.
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.UrlRetrievalTimeout = _downloadTimeout;
        chain.ChainPolicy.ExtraStore.AddRange(known);
        chain.Build(certificate);
        return IssuersIn(chain);
    }

    private static bool IsPartial(X509Chain chain, X509Certificate2 certificate) =>
        !chain.Build(certificate) && chain.ChainStatus.Any(status => status.Status.HasFlag(X509ChainStatusFlags.PartialChain));

    private static X509Certificate2Collection IssuersIn(X509Chain chain) =>
        [.. chain.ChainElements.Skip(1).Select(element => element.Certificate)];
}
