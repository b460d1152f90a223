using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>Sets something that a message names. Newtonsoft never reads it.</summary>
internal abstract class ExactMember : IValueProvider
{
    public object? GetValue(object target) => null;

    public abstract void SetValue(object target, object? value);
}

/// <summary>Sets a member to null, 0 or false.</summary>
internal sealed class ZeroMember(MemberShape member) : ExactMember
{
    public override void SetValue(object target, object? value)
    {
        // A setter may refuse the value that the member has from the beginning.
        var type = member.Contract.PropertyType!;
        if (member.TryGet(target, out var current) && Zero.Is(current, type))
            return;
        member.Set(target, Zero.Of(type));
        if (member.MayBeChanged)
            member.TryStore(target, Zero.Of(type), keepsType: false);
    }
}

/// <summary>
/// Sets the members that refer to an object, and were read before its constructor could run. The owner <c>true</c> is that
/// object.
/// </summary>
internal sealed class LinksMember(IContractResolver contracts) : ExactMember
{
    public override void SetValue(object target, object? value)
    {
        foreach (var link in (value as object?[] ?? []).Select(part => part is true ? target : part).Chunk(2))
        {
            // Another version of the application may not have the owner or its member.
            if (link is not [{ } owner, string name])
                continue;
            if (contracts.ResolveContract(owner.GetType()) is not JsonObjectContract contract)
                continue;
            if (ObjectShape.Of(contract).Named(name) is { CanBeSet: true } member)
                member.Set(owner, target);
        }
    }
}
