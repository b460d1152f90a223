using ActorUdp.Sockets;

namespace ActorUdp.Configuration;

/// <summary>A condition on several settings. A violation is reported for the first one.</summary>
/// <param name="Rule">The condition on the first setting, in words.</param>
/// <param name="Holds">The condition.</param>
/// <param name="Properties">The properties of <see cref="UdpSettings"/> that it concerns.</param>
internal sealed record SettingRelation(string Rule, Func<UdpSettings, bool> Holds, params IReadOnlyList<string> Properties)
{
    public IReadOnlyList<UdpSettingKey> Keys { get; } = [.. Properties.Select(SettingKeys.Of)];

    /// <summary>The default of the first setting if only the second one is set. Null: it stays the same.</summary>
    public Func<UdpSettings, object>? First { get; init; }

    /// <summary>The default of the second setting if only the first one is set. Null: it stays the same.</summary>
    public Func<UdpSettings, object>? Second { get; init; }

    public ConfigurationProblem? Check(UdpSettings settings)
    {
        if (Holds(settings))
            return null;
        var others = string.Join(", ", Keys.Skip(1).Select(key => $"{key.Name} = {key.TextIn(settings)}"));
        return new(ProblemSeverity.Error, Keys[0].FullName, Keys[0].TextIn(settings), $"{Rule} ({others})", ProblemKind.Relation);
    }

    /// <summary>Changes a default that breaks the condition.</summary>
    /// <param name="settings">The settings, which no other code uses yet.</param>
    /// <param name="isSet">Whether a value isn't a default.</param>
    /// <returns>The key of the default. Null: nothing has changed.</returns>
    public UdpSettingKey? Adapt(UdpSettings settings, Func<UdpSettingKey, bool> isSet)
    {
        var (key, value) = First is not null && !isSet(Keys[0]) ? (Keys[0], First(settings))
            : Second is not null && !isSet(Keys[1]) ? (Keys[1], Second(settings))
            : default;
        if (key?.Kind.IsAllowed(value) != true)
            return null;
        key.Set(settings, value);
        return key;
    }
}

/// <summary>All conditions on several settings.</summary>
internal static class SettingRelations
{
    public static IReadOnlyList<SettingRelation> All { get; } =
    [
        new("must be 0 if hostname is a unix: address, which has no port",
            s => s.Port == 0 || !UnixEndPoint.IsUnix(s.Hostname), nameof(UdpSettings.Port), nameof(UdpSettings.Hostname)),
        new("must be empty if hostname is a unix: address, because peers dial the path of its file",
            s => s.PublicHostname.Length == 0 || !UnixEndPoint.IsUnix(s.Hostname),
            nameof(UdpSettings.PublicHostname),
            nameof(UdpSettings.Hostname)),
        new("must not be tcp if hostname is a unix: address",
            s => s.Path != PathKind.Tcp || !UnixEndPoint.IsUnix(s.Hostname),
            nameof(UdpSettings.Path),
            nameof(UdpSettings.Hostname)),
        new("must differ from the node's own port, which TCP already uses",
            s => s.FastFailoverPort == 0 || s.FastFailoverPort != s.Port,
            nameof(UdpSettings.FastFailoverPort),
            nameof(UdpSettings.Port)),
        new("must be more than 3 × heartbeat-interval; otherwise, a lost heartbeat or two make a peer unreachable",
            s => s.UnreachableTimeout > 3 * s.HeartbeatInterval,
            nameof(UdpSettings.UnreachableTimeout),
            nameof(UdpSettings.HeartbeatInterval))
        {
            First = s => 5 * s.HeartbeatInterval,
            Second = s => s.UnreachableTimeout / 5,
        },
        new("must be at least unreachable-timeout; otherwise, messages are given up before their peer is reported unreachable",
            s => s.GiveUpTimeout >= s.UnreachableTimeout,
            nameof(UdpSettings.GiveUpTimeout),
            nameof(UdpSettings.UnreachableTimeout))
        {
            First = s => 2 * s.UnreachableTimeout,
            Second = s => s.GiveUpTimeout,
        },
        new("must be more than give-up-timeout; otherwise, a receiver ends a connection that its sender still uses",
            s => s.IdleTimeout > s.GiveUpTimeout, nameof(UdpSettings.IdleTimeout), nameof(UdpSettings.GiveUpTimeout))
        {
            First = s => 2 * s.GiveUpTimeout,
        },
        new("must be at least flow-control.initial-window",
            s => s.MaximumWindow >= s.InitialWindow, nameof(UdpSettings.MaximumWindow), nameof(UdpSettings.InitialWindow))
        {
            First = s => (long)s.InitialWindow,
            Second = s => (long)s.MaximumWindow,
        },
        new("must be less than send-queue.high-watermark",
            s => s.LowWatermark < s.HighWatermark, nameof(UdpSettings.LowWatermark), nameof(UdpSettings.HighWatermark))
        {
            First = s => s.HighWatermark / 2,
            Second = s => (1 + s.LowWatermark) / 2,
        },
        new("must not be more than maximum-message-size",
            s => s.ControlMaximumMessageSize <= s.MaximumMessageSize,
            nameof(UdpSettings.ControlMaximumMessageSize), nameof(UdpSettings.MaximumMessageSize))
        {
            First = s => (long)s.MaximumMessageSize,
            Second = s => (long)s.ControlMaximumMessageSize,
        },
        new("must not be more than socket-receive-buffer; otherwise, no full datagram can arrive",
            s => s.DatagramSize <= s.SocketReceiveBuffer,
            nameof(UdpSettings.DatagramSize),
            nameof(UdpSettings.SocketReceiveBuffer)),
        new("must not be more than socket-send-buffer; otherwise, no full datagram can be sent",
            s => s.DatagramSize <= s.SocketSendBuffer, nameof(UdpSettings.DatagramSize), nameof(UdpSettings.SocketSendBuffer)),
        new("must not be more than receive-queue; otherwise, every full datagram is dropped",
            s => s.DatagramSize <= s.ReceiveQueue, nameof(UdpSettings.DatagramSize), nameof(UdpSettings.ReceiveQueue)),
        new("must be at least 2 × datagram-size; otherwise, the first loss stops the sender until a timeout",
            s => s.FixedWindow >= 2L * s.DatagramSize, nameof(UdpSettings.FixedWindow), nameof(UdpSettings.DatagramSize)),
        new("must be less than handshake-timeout; otherwise, a lost Hello is never repeated",
            s => s.HandshakeRetryInterval < s.HandshakeTimeout,
            nameof(UdpSettings.HandshakeRetryInterval),
            nameof(UdpSettings.HandshakeTimeout))
        {
            First = s => s.HandshakeTimeout / 2,
            Second = s => 5 * s.HandshakeRetryInterval,
        },
        new("must be more than handshake-retry-interval; otherwise, a repeated Hello carries an expired cookie",
            s => s.CookieLifetime > s.HandshakeRetryInterval,
            nameof(UdpSettings.CookieLifetime),
            nameof(UdpSettings.HandshakeRetryInterval))
        {
            First = s => 10 * s.HandshakeRetryInterval,
            Second = s => s.CookieLifetime / 2,
        },
        new("must not be more than reconnect-backoff.maximum",
            s => s.ReconnectBackoff <= s.ReconnectBackoffMaximum,
            nameof(UdpSettings.ReconnectBackoff),
            nameof(UdpSettings.ReconnectBackoffMaximum))
        {
            First = s => s.ReconnectBackoffMaximum,
            Second = s => s.ReconnectBackoff,
        },
        new("must not be more than restart.maximum-backoff",
            s => s.RestartMinimumBackoff <= s.RestartMaximumBackoff,
            nameof(UdpSettings.RestartMinimumBackoff), nameof(UdpSettings.RestartMaximumBackoff))
        {
            First = s => s.RestartMaximumBackoff,
            Second = s => s.RestartMinimumBackoff,
        },
        new("must not be empty if tls.certificate.use-thumbprint-over-file is on",
            s => s.TlsThumbprint.Length > 0 || !s.TlsUseThumbprintOverFile,
            nameof(UdpSettings.TlsThumbprint),
            nameof(UdpSettings.TlsUseThumbprintOverFile)),
        new("must be [] if tls.suppress-validation is on; otherwise, anyone can create a certificate with these names",
            s => s.TlsPeerNames.Count == 0 || !s.TlsSuppressValidation,
            nameof(UdpSettings.TlsPeerNames),
            nameof(UdpSettings.TlsSuppressValidation)),
        NeedsClusterFeatures(nameof(UdpSettings.FastFailover), "off", s => s.FastFailover),
        NeedsClusterFeatures(nameof(UdpSettings.BusyNodePatience), "off", s => s.BusyNodePatience > TimeSpan.Zero),
        NeedsClusterFeatures(nameof(UdpSettings.LosslessHandOff), "auto or off", s => s.IsHandOffChosen),
        NeedsClusterFeatures(nameof(UdpSettings.HoldMessages), "auto or off", s => s.HoldsMessagesLong),
    ];

    /// <summary>
    /// Changes defaults that conflict with settings, so that each setting can be changed alone.
    /// Conflicts between settings remain.
    /// </summary>
    /// <param name="settings">The settings, which no other code uses yet.</param>
    /// <param name="isSet">Whether a value isn't a default.</param>
    /// <returns>The keys that have changed.</returns>
    public static HashSet<UdpSettingKey> AdaptDefaults(UdpSettings settings, Func<UdpSettingKey, bool> isSet)
    {
        // A changed default may conflict with others, which follow it.
        HashSet<UdpSettingKey> changed = [];
        while (All.Where(relation => !relation.Holds(settings))
            .Select(relation => relation.Adapt(settings, key => isSet(key) || changed.Contains(key)))
            .FirstOrDefault(key => key is not null) is { } next)
        {
            changed.Add(next);
        }
        return changed;
    }

    private static SettingRelation NeedsClusterFeatures(string property, string allowed, Func<UdpSettings, bool> isOn) => new(
        $"must be {allowed} without cluster-features, because it changes how Akka.Cluster works",
        s => s.ClusterFeatures || !isOn(s), property, nameof(UdpSettings.ClusterFeatures));
}
