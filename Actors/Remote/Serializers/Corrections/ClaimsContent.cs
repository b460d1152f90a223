using System.Security.Claims;

namespace ActorUdp.Remote.Serializers;

/// <summary>The content of a <see cref="ClaimsIdentity"/>. Most of its members only have getters.</summary>
internal sealed record ClaimsContent(
    string? Authentication, string NameType, string RoleType, string? Label, ClaimsIdentity? Actor, object? Context,
    ClaimsContent.Item[] Claims)
{
    public static ClaimsContent Of(ClaimsIdentity identity) => new(
        identity.AuthenticationType, identity.NameClaimType, identity.RoleClaimType, identity.Label, identity.Actor,
        identity.BootstrapContext, [.. identity.Claims.Select(Item.Of)]);

    public ClaimsIdentity ToIdentity() => new(Claims.Select(item => item.ToClaim()), Authentication, NameType, RoleType)
    {
        Label = Label,
        Actor = Actor,
        BootstrapContext = Context,
    };

    /// <summary>A claim without its subject, which is the identity.</summary>
    internal sealed record Item(
        string Type, string Value, string ValueType, string Issuer, string OriginalIssuer, Dictionary<string, string> Properties)
    {
        public static Item Of(Claim claim) =>
            new(claim.Type, claim.Value, claim.ValueType, claim.Issuer, claim.OriginalIssuer, new(claim.Properties));

        public Claim ToClaim()
        {
            var claim = new Claim(Type, Value, ValueType, Issuer, OriginalIssuer);
            foreach (var property in Properties)
                claim.Properties.Add(property);
            return claim;
        }
    }
}
