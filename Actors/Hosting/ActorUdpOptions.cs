using ActorUdp.Configuration;
using ActorUdp.Security;
using Microsoft.Extensions.Configuration;

namespace ActorUdp.Hosting;

/// <summary>
/// The options of <c>WithActorUdp</c>. Each setting of akka.hocon has a property, except the address, which is that of
/// <c>WithRemoting</c>. If a property is null, <see cref="Configuration"/> decides, and then section <c>actor-udp</c> of Akka's
/// HOCON.
/// </summary>
/// <example>
/// <code>
/// var builder = Host.CreateApplicationBuilder(args);
/// builder.Services.AddAkka("shop", akka => akka
///     .WithRemoting("10.0.0.7", 9000)
///     .WithActorUdp(options =>
///     {
///         options.Configuration = builder.Configuration.GetSection("ActorUdp");
///         options.TlsSecretFile = "/etc/shop/shop.secret";
///     }));
/// </code>
/// </example>
public sealed partial class ActorUdpOptions
{
    /// <summary>
    /// Settings from appsettings.json, environment variables and other sources of .NET, usually
    /// <c>builder.Configuration.GetSection("ActorUdp")</c>. The section may be absent. Unknown keys are logged at the start.
    /// If you leave this null, a section <c>ActorUdp</c> is ignored with a warning. But it is read if it has a secret, and the
    /// node would otherwise run without one.
    /// </summary>
    public IConfigurationSection? Configuration { get; set; }

    /// <summary>
    /// Turns TLS on, for UDP and for TCP, with this certificate and these rules for those of other nodes. Null: the
    /// configuration decides (<c>akka.remote.dot-netty.tcp.enable-ssl</c>). Addresses then begin with <c>akka.ssl.tcp</c>,
    /// except with <see cref="TlsOptions.FromSecret"/>. <see cref="TlsSecretFile"/> and <see cref="TlsMode"/> keep them, too.
    /// </summary>
    public TlsOptions? Tls { get; set; }

    /// <summary>
    /// Changes settings after all other properties, for example <c>settings => settings with { BatchIo = false }</c>.
    /// </summary>
    public Func<UdpSettings, UdpSettings>? Settings { get; set; }

    /// <summary>The settings whose properties aren't null, with their values.</summary>
    internal IEnumerable<(UdpSettingKey Key, object Value)> Values =>
        from key in SettingKeys.All
        let value = typeof(ActorUdpOptions).GetProperty(key.Property.Name)?.GetValue(this)
        where value is not null
        select (key, value is int number ? (long)number : value);
}
