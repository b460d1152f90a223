namespace ActorUdp.Streams;

/// <summary>Converts exceptions to the reasons that the sender receives.</summary>
internal static class StorageFault
{
    public const string NoSpaceText = "the receiver has no space left";

    // errno values as .NET puts them into HResult on Unix, and the low words of Windows' HRESULTs.
    private const int NoSpace = 28;
    private const int QuotaLinux = 122;
    private const int QuotaMac = 69;
    private const int WindowsHandleDiskFull = 39;
    private const int WindowsDiskFull = 112;

    /// <param name="thrown">What a store has thrown. Its message stays on this node, unless it is a refusal.</param>
    /// <param name="isOwnFolder">
    /// Whether the store is one of this library, so that its folder is the only one that it uses.
    /// </param>
    public static (StreamRefusal Reason, string Text) Of(Exception thrown, bool isOwnFolder) => thrown switch
    {
        StreamRefusedException refused => (refused.Reason, refused.Message),
        EngineFailedException engine => (StreamRefusal.StorageFailed, engine.Message),
        IOException io when IsDiskFull(io) => (StreamRefusal.DiskFull, NoSpaceText),
        UnauthorizedAccessException when isOwnFolder => (StreamRefusal.StorageFailed, "the receiver may not write to its folder"),
        DirectoryNotFoundException when isOwnFolder =>
            (StreamRefusal.StorageFailed, "the receiver's folder doesn't exist any more"),
        _ => (StreamRefusal.StorageFailed, $"the receiver could not store the content: {thrown.GetType().Name}"),
    };

    private static bool IsDiskFull(IOException e)
    {
        var code = e.HResult & 0xFFFF;
        if (OperatingSystem.IsWindows())
            return code is WindowsDiskFull or WindowsHandleDiskFull;
        return e.HResult is NoSpace || e.HResult == (OperatingSystem.IsMacOS() ? QuotaMac : QuotaLinux)
            || code == WindowsDiskFull;
    }
}

/// <summary>A consensus engine has thrown an exception, although the store works. The sender gets this message.</summary>
internal sealed class EngineFailedException(string callback, Exception thrown)
    : Exception(
        $"the receiver's engine has failed in {callback} with {thrown.GetType().Name}; the receiver's log has the details",
        thrown)
{
    public string Callback => callback;
}
