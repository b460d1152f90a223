namespace ActorUdp.Specs.MultiProcess.Support;

/// <summary>A fact that reads information about processes that only Linux has.</summary>
public sealed class LinuxFactAttribute : FactAttribute
{
    public LinuxFactAttribute()
    {
        if (!OperatingSystem.IsLinux())
            Skip = "only Linux has /proc";
    }
}

/// <summary>A fact that sets the clock of the day of processes.</summary>
public sealed class FaketimeFactAttribute : FactAttribute
{
    public FaketimeFactAttribute()
    {
        if (FakeClock.Library is null)
            Skip = "libfaketime is not installed";
    }
}

/// <summary>A fact that needs a <see cref="Tmpfs"/>.</summary>
public sealed class TmpfsFactAttribute : FactAttribute
{
    public TmpfsFactAttribute() => Skip = Tmpfs.Unavailable;
}
