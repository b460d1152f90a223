namespace ActorUdp.Configuration;

/// <summary>Finds the transport's section in a configuration.</summary>
internal static class OwnSection
{
    public const string Name = "actor-udp";

    /// <summary>Section <c>actor-udp</c> of a whole configuration, with the keys at its root. Empty if there is none.</summary>
    public static Config In(Config root)
    {
        // Akka.Hosting adds an empty text for a section that appsettings.json doesn't have. It hides the section of the fallbacks.
        var section = Config.Empty;
        for (var config = root; config is { IsEmpty: false }; config = config.Fallback)
        {
            var value = config.GetValue(Name);
            if (value is null || value.IsEmpty || (value.IsString() && string.IsNullOrEmpty(value.GetString())))
                continue;
            if (!value.IsObject())
                return section.IsEmpty ? value.ToConfig() : section;
            section = section.WithFallback(value.ToConfig());
        }
        return section;
    }
}
