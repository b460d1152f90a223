using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ActorUdp.Security;

/// <summary>
/// Imports private keys. Windows only uses a key for TLS if it is in a store. That of the account is part of its user profile,
/// which IIS and remote shells may not load. The key then goes to the store of the machine.
/// </summary>
internal static class KeyImport
{
    // The HRESULTs of Windows without a profile: ERROR_FILE_NOT_FOUND, ERROR_ACCESS_DENIED and NTE_PERM.
    private const int NotFound = unchecked((int)0x80070002);
    private const int Denied = unchecked((int)0x80070005);
    private const int NotPermitted = unchecked((int)0x80090010);

    /// <summary>Takes a certificate whose key is only in memory, and returns one that TLS can use.</summary>
    /// <exception cref="CryptographicException">No store takes the key.</exception>
    public static X509Certificate2 ForTls(X509Certificate2 pair)
    {
        if (OperatingSystem.IsLinux())
            return pair;
        using (pair)
        {
            var bytes = pair.Export(X509ContentType.Pkcs12);
            return Run(store => X509CertificateLoader.LoadPkcs12(bytes, null, store | X509KeyStorageFlags.Exportable));
        }
    }

    /// <param name="import">Imports a key into the store that it gets.</param>
    /// <exception cref="CryptographicException">The key is invalid, or no store takes it.</exception>
    public static T Run<T>(Func<X509KeyStorageFlags, T> import)
    {
        try
        {
            return import(X509KeyStorageFlags.DefaultKeySet);
        }
        catch (CryptographicException e) when (IsOfStore(e))
        {
            return RunForMachine(import);
        }
    }

    /// <summary>The message of a failed import. Without a profile, that of Windows only speaks of a missing file.</summary>
    public static string Explain(Exception thrown) => IsOfStore(thrown)
        ? $"Windows has no store for private keys ({thrown.Message.TrimEnd('.')}). Load the account's user profile. "
            + "In IIS, that is a setting of the application pool"
        : thrown.Message;

    private static T RunForMachine<T>(Func<X509KeyStorageFlags, T> import)
    {
        try
        {
            return import(X509KeyStorageFlags.MachineKeySet);
        }
        catch (CryptographicException e) when (IsOfStore(e))
        {
            throw new CryptographicException(Explain(e));
        }
    }

    // .NET wraps the error of an encrypted key into one about the password.
    private static bool IsOfStore(Exception thrown) =>
        thrown.GetBaseException() is CryptographicException { HResult: NotFound or Denied or NotPermitted };
}
