using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Streams;

/// <summary>
/// Private files on Windows. They inherit nothing, and admit this account and those that can read any file anyway.
/// </summary>
[SupportedOSPlatform("windows")]
internal static class WindowsReaders
{
    private const InheritanceFlags ToContent = InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit;

    private static FileSecurity OfFile => Private(new FileSecurity(), InheritanceFlags.None);

    private static DirectorySecurity OfFolder => Private(new DirectorySecurity(), ToContent);

    // A buffer of one byte means none.
    public static SafeFileHandle OpenFile(string path, FileMode mode) => new FileInfo(path)
        .Create(mode, FileSystemRights.Read | FileSystemRights.Write, FileShare.None, bufferSize: 1, FileOptions.None, OfFile)
        .SafeFileHandle;

    public static void CreateFolder(string path) => new DirectoryInfo(path).Create(OfFolder);

    public static void MakePrivate(FileSystemInfo entry)
    {
        if (entry is DirectoryInfo folder)
            folder.SetAccessControl(OfFolder);
        else
            ((FileInfo)entry).SetAccessControl(OfFile);
    }

    private static T Private<T>(T security, InheritanceFlags inheritance)
        where T : FileSystemSecurity
    {
        using var own = WindowsIdentity.GetCurrent();
        SecurityIdentifier[] accounts =
        [
            own.User!,
            new(WellKnownSidType.LocalSystemSid, domainSid: null),
            new(WellKnownSidType.BuiltinAdministratorsSid, domainSid: null),
        ];
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        foreach (var account in accounts)
        {
            security.AddAccessRule(
                new(account, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow));
        }
        return security;
    }
}
