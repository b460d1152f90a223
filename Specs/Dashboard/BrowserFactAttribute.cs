namespace ActorUdp.Specs.Dashboard;

/// <summary>A fact that needs Chromium.</summary>
public sealed class BrowserFactAttribute : FactAttribute
{
    public BrowserFactAttribute()
    {
        if (Chromium.Program is null)
            Skip = "chromium is not installed";
    }

    /// <summary>Whether it also needs Unix.</summary>
    public bool NeedsSignals
    {
        get;
        set
        {
            field = value;
            if (value)
                Skip ??= new UnixFactAttribute().Skip;
        }
    }
}
