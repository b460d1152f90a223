using System.Security.Claims;

namespace ActorUdp.Remote.Serializers;

/// <summary>The content of a <see cref="ClaimsIdentity"/>. Most of its members only have getters.</summary>
internal sealed record IdentityContent(
    string? Authentication, string NameType, string RoleType, string? Label, ClaimsIdentity? Actor, object? Context,
    IdentityContent.Item[] Items)
{
    public static IdentityContent Of(ClaimsIdentity identity)
    {
        var items = identity.Claims.Select(claim =>
            new Item(claim.Type, claim.Value, claim.ValueType, claim.Issuer, claim.OriginalIssuer, new(claim.Properties)));
        return new(
            identity.AuthenticationType, identity.NameClaimType, identity.RoleClaimType, identity.Label, identity.Actor,
            identity.BootstrapContext, [.. items]);
    }

    public ClaimsIdentity ToIdentity()
    {
        var identity = new ClaimsIdentity(Authentication, NameType, RoleType)
        {
            Label = Label,
            Actor = Actor,
            BootstrapContext = Context,
        };
        foreach (var item in Items)
            identity.AddClaim(new(item.Type, item.Value, item.ValueType, item.Issuer, item.OriginalIssuer, identity));
        foreach (var (claim, item) in identity.Claims.Zip(Items))
        {
            foreach (var property in item.Properties)
                claim.Properties.Add(property);
        }
        return identity;
    }

    /// <summary>A claim without its subject, which is the identity.</summary>
    internal sealed record Item(
        string Type, string Value, string ValueType, string Issuer, string OriginalIssuer, Dictionary<string, string> Properties);
}
