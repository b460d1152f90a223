using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace ActorUdp.Security;

/// <summary>
/// Functions of the OpenSSL that the framework has chosen on Linux. They are the same in versions 1.1.1, 3 and 4, but the
/// library's name isn't.
/// </summary>
internal static unsafe class LibCrypto
{
    private static readonly nint _library = Load();

    public static readonly delegate* unmanaged<nint> NewContext = (delegate* unmanaged<nint>)Find("EVP_CIPHER_CTX_new");

    /// <summary>Takes the context.</summary>
    public static readonly delegate* unmanaged<nint, void> FreeContext =
        (delegate* unmanaged<nint, void>)Find("EVP_CIPHER_CTX_free");

    public static readonly delegate* unmanaged<nint> Aes128Gcm = (delegate* unmanaged<nint>)Find("EVP_aes_128_gcm");

    /// <summary>Takes the context, the cipher, an engine, the key, the nonce, and 1 to encrypt.</summary>
    public static readonly delegate* unmanaged<nint, nint, nint, byte*, byte*, int, int> Initialize =
        (delegate* unmanaged<nint, nint, nint, byte*, byte*, int, int>)Find("EVP_CipherInit_ex");

    /// <summary>Takes the context, the target and a place for its length, and the source with its length.</summary>
    public static readonly delegate* unmanaged<nint, byte*, int*, byte*, int, int> Update =
        (delegate* unmanaged<nint, byte*, int*, byte*, int, int>)Find("EVP_CipherUpdate");

    /// <summary>Takes the context, and the target and a place for its length.</summary>
    public static readonly delegate* unmanaged<nint, byte*, int*, int> Finish =
        (delegate* unmanaged<nint, byte*, int*, int>)Find("EVP_CipherFinal_ex");

    /// <summary>Takes the context, a command, and the length and address of its value.</summary>
    public static readonly delegate* unmanaged<nint, int, int, byte*, int> Control =
        (delegate* unmanaged<nint, int, int, byte*, int>)Find("EVP_CIPHER_CTX_ctrl");

    /// <summary>Whether all functions were found. Otherwise, none may be called.</summary>
    public static bool IsLoaded => !Functions.Contains(0);

    private static nint[] Functions =>
        [(nint)NewContext, (nint)FreeContext, (nint)Aes128Gcm, (nint)Initialize, (nint)Update, (nint)Finish, (nint)Control];

    private static nint Load()
    {
        if (!OperatingSystem.IsLinux())
            return 0;
        var major = SafeEvpPKeyHandle.OpenSslVersion >> 28;
        var name = major == 1 ? "libcrypto.so.1.1" : $"libcrypto.so.{major}";
        return NativeLibrary.TryLoad(name, out var library) ? library : 0;
    }

    private static nint Find(string name) =>
        _library != 0 && NativeLibrary.TryGetExport(_library, name, out var function) ? function : 0;
}
