using System.Security.Cryptography;
using ActorUdp.Protocol;
using static ActorUdp.Security.LibCrypto;

namespace ActorUdp.Security;

/// <summary>
/// AES-GCM of the OpenSSL that the framework also uses on Linux. For small datagrams, it is several times as fast as
/// <see cref="AesGcm"/>, and a forged datagram causes no exception.
/// </summary>
internal sealed unsafe class OpenSslCipher : IPacketCipher
{
    // EVP_CTRL_AEAD_GET_TAG and EVP_CTRL_AEAD_SET_TAG
    private const int GetTag = 0x10;
    private const int SetTag = 0x11;

    private nint _context;

    private OpenSslCipher(byte[] key)
    {
        _context = NewContext();
        fixed (byte* k = key)
        {
            // The direction is set with each nonce.
            Require(_context != 0 && Initialize(_context, Aes128Gcm(), 0, k, null, 1) == 1);
        }
    }

    ~OpenSslCipher() => Free();

    /// <summary>Creates the fastest cipher of this operating system.</summary>
    public static Func<byte[], IPacketCipher> Create { get; } = IsUsable()
        ? key => new OpenSslCipher(key)
        : key => new FrameworkCipher(key);

    public void Seal(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> header, Span<byte> body, Span<byte> tag)
    {
        int length;
        fixed (byte* n = nonce, h = header, b = body, t = tag)
        {
            // An empty body has no address.
            var none = stackalloc byte[1];
            Require(
                Initialize(_context, 0, 0, null, n, 1) == 1
                && Update(_context, null, &length, h, header.Length) == 1
                && Update(_context, b, &length, b, body.Length) == 1
                && Finish(_context, b == null ? none : b + body.Length, &length) == 1
                && Control(_context, GetTag, tag.Length, t) == 1);
        }
        GC.KeepAlive(this);
    }

    public bool TryOpen(
        ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> header, ReadOnlySpan<byte> body, ReadOnlySpan<byte> tag, Span<byte> target)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(target.Length, body.Length, nameof(target));
        int length;
        bool isAuthentic;
        fixed (byte* n = nonce, h = header, b = body, t = tag, o = target)
        {
            var none = stackalloc byte[1];
            Require(
                Initialize(_context, 0, 0, null, n, 0) == 1
                && Update(_context, null, &length, h, header.Length) == 1
                && Update(_context, o, &length, b, body.Length) == 1
                && Control(_context, SetTag, tag.Length, t) == 1);
            isAuthentic = Finish(_context, o == null ? none : o, &length) == 1;
        }
        GC.KeepAlive(this);
        return isAuthentic;
    }

    public void Dispose()
    {
        Free();
        GC.SuppressFinalize(this);
    }

    /// <summary>Whether the library exists and computes the same as the framework.</summary>
    private static bool IsUsable()
    {
        if (!IsLoaded)
            return false;
        try
        {
            byte[] key = new byte[IPacketCipher.KeySize], nonce = new byte[IPacketCipher.NonceSize],
                header = [1, 2, 3], body = [4, 5, 6, 7], opened = new byte[4];
            var tag = new byte[IPacketCipher.TagSize];
            using var cipher = new OpenSslCipher(key);
            using var framework = new FrameworkCipher(key);
            cipher.Seal(nonce, header, body, tag);
            return framework.TryOpen(nonce, header, body, tag, opened) && opened is [4, 5, 6, 7]
                && cipher.TryOpen(nonce, header, body, tag, opened);
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static void Require(bool succeeded)
    {
        if (!succeeded)
            throw new CryptographicException("OpenSSL can't encrypt or decrypt a datagram.");
    }

    private void Free()
    {
        var context = Interlocked.Exchange(ref _context, 0);
        if (context != 0)
            FreeContext(context);
    }
}
