namespace ActorUdp.Install;

/// <summary>The message says what is wrong, and what to do.</summary>
internal sealed class InstallException(string message) : Exception(message);
