using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Security;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>Imitates the errors of Windows without a user profile. Wine always has one.</summary>
public sealed class KeyImportSpec
{
    private const int FileNotFound = unchecked((int)0x80070002);
    private const int AccessDenied = unchecked((int)0x80090010);
    private const int WrongPassword = unchecked((int)0x80070056);

    private readonly List<X509KeyStorageFlags> _tried = [];

    [Theory]
    [InlineData(FileNotFound)]
    [InlineData(AccessDenied)]
    public void Without_a_profile_the_key_goes_to_the_store_of_the_machine(int error) => Assert.Equal(
        X509KeyStorageFlags.MachineKeySet,
        KeyImport.Run(store => store == X509KeyStorageFlags.MachineKeySet ? store : throw new CryptographicException(error)));

    [Fact]
    public void Without_any_store_the_error_names_the_profile()
    {
        var thrown = Assert.Throws<CryptographicException>(() => KeyImport.Run(Failing(FileNotFound)));

        Assert.Contains("user profile", thrown.Message, StringComparison.Ordinal);
        Assert.Equal(thrown.Message, KeyImport.Explain(thrown));
    }

    [Fact]
    public void Other_errors_stay_as_they_are_and_keep_the_key_out_of_the_store_of_the_machine()
    {
        var thrown = Assert.Throws<CryptographicException>(() => KeyImport.Run(Failing(WrongPassword)));

        Assert.Equal(WrongPassword, thrown.HResult);
        Assert.Equal(thrown.Message, KeyImport.Explain(thrown));
        Assert.Equal([X509KeyStorageFlags.DefaultKeySet], _tried);
    }

    private Func<X509KeyStorageFlags, bool> Failing(int error) => store =>
    {
        _tried.Add(store);
        throw new CryptographicException(error);
    };
}
