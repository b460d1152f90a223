namespace ActorUdp.Json;

/// <summary>The names of a type's members in messages.</summary>
internal sealed class MemberNames(JsonObjectContract contract)
{
    /// <summary>
    /// Skips a member that only other versions of the type have. Returns false if the input has failed instead.
    /// </summary>
    public bool TrySkipUnknown(JsonInput input)
    {
        if (!input.TrySkip(","u8))
            return input.Fail<bool>();
        var name = input.ReadString();

        // Newtonsoft also accepts another order, and names with other capital letters.
        if (name is null or [] or ['$', ..] || IsKnown(name) || IsKnown(name.TrimStart(AddedMember.ZeroPrefix)))
            return input.Fail<bool>();
        input.Expect(":"u8);
        input.SkipValue();
        return true;
    }

    private bool IsKnown(string name) =>
        contract.CreatorParameters.GetClosestMatchProperty(name) is not null
        || contract.Properties.GetClosestMatchProperty(name) is { Ignored: false };
}
