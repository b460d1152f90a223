using System.Diagnostics;
using System.Security.Cryptography;
using ActorUdp.Security;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>
/// The cipher for Linux computes the same as that of the framework, so that nodes on all operating systems understand each
/// other.
/// </summary>
public sealed class OpenSslCipherSpec
{
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(IPacketCipher.KeySize);
    private readonly byte[] _nonce = RandomNumberGenerator.GetBytes(IPacketCipher.NonceSize);
    private readonly byte[] _header = RandomNumberGenerator.GetBytes(20);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(21)]
    [InlineData(1_164)]
    [InlineData(65_471)]
    public void Each_cipher_reads_what_the_other_one_wrote(int length)
    {
        var content = RandomNumberGenerator.GetBytes(length);
        using var fast = OpenSslCipher.Create(_key);
        using var framework = new FrameworkCipher(_key);

        Check(fast, framework, content);
        Check(framework, fast, content);
        Assert.Equal(OperatingSystem.IsLinux(), fast is OpenSslCipher);
    }

    /// <summary>To try another version, set <c>DOTNET_OPENSSL_VERSION_OVERRIDE</c> to the end of its file's name.</summary>
    [Fact]
    public void It_loads_no_other_version_of_OpenSSL_than_the_framework()
    {
        using var cipher = OpenSslCipher.Create(_key);
        using var framework = new FrameworkCipher(_key);
        using var process = Process.GetCurrentProcess();

        var loaded = process.Modules.Cast<ProcessModule>().Select(module => module.ModuleName)
            .Where(name => name.StartsWith("libcrypto.so", StringComparison.Ordinal)).Distinct();
        Assert.Equal(OperatingSystem.IsLinux() ? 1 : 0, loaded.Count());
    }

    [Fact]
    public void Another_tag_header_or_content_is_refused_and_the_cipher_still_works()
    {
        using var cipher = OpenSslCipher.Create(_key);
        byte[] body = new byte[100], tag = new byte[IPacketCipher.TagSize], opened = new byte[100];
        cipher.Seal(_nonce, _header, body, tag);

        foreach (var part in new[] { body, tag, _header, _nonce })
        {
            part[^1] ^= 1;
            Assert.False(cipher.TryOpen(_nonce, _header, body, tag, opened));
            part[^1] ^= 1;
            Assert.True(cipher.TryOpen(_nonce, _header, body, tag, opened));
        }
    }

    private void Check(IPacketCipher writer, IPacketCipher reader, byte[] content)
    {
        byte[] body = [.. content], tag = new byte[IPacketCipher.TagSize], opened = new byte[content.Length];
        writer.Seal(_nonce, _header, body, tag);
        Assert.True(reader.TryOpen(_nonce, _header, body, tag, opened));
        Assert.Equal(content, opened);
    }
}
