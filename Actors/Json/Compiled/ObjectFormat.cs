namespace ActorUdp.Json;

/// <summary>A class with members.</summary>
internal sealed class ObjectFormat(
    Type type, byte[] name, List<JsonMember> members, Action<JsonOutput, object, int> write, Func<JsonInput, int, object?>? read)
    : JsonFormat(type, name, members.Select(member => member.Type))
{
    // Such an object contains no others.
    private readonly bool _isFlat = members.All(member => SimpleTypes.Contain(member.Type));

    /// <summary>Returns null if the contract has something that this class doesn't support.</summary>
    public static ObjectFormat? Create(JsonFormats formats, JsonObjectContract contract, byte[] name)
    {
        if (!IsSupported(contract))
            return null;
        var members = new List<JsonMember>();
        var rules = new ObjectRules(contract);
        foreach (var rule in rules.Members)
        {
            if (JsonMember.Create(contract, rules, rule, formats.Plain) is not { } member)
                return null;
            members.Add(member);
        }
        var write = ObjectCode.Write(formats, contract, name, members);
        return new(contract.UnderlyingType, name, members, write, ObjectCode.Read(formats, contract, rules, members));
    }

    public override void Write(JsonOutput output, object value, bool hasNumber)
    {
        if (output.TryWriteReference(value, hasNumber))
            return;
        var isEntered = _isFlat ? output.Graph.MayEnter(value, this) : output.TryEnter(value, this);
        if (!isEntered)
        {
            output.Fail();
            return;
        }
        write(output, value, hasNumber ? output.Graph.Count : 0);
        if (!_isFlat)
            output.Leave();
    }

    public override object? Read(JsonInput input, int number)
    {
        if (read is null)
            return base.Read(input, number);
        input.Enter(levels: 1);
        var value = read(input, number);
        input.Leave(levels: 1);
        return value;
    }

    private static bool IsSupported(JsonObjectContract contract) => contract is
    {
        IsReference: null,
        ItemConverter: null,
        ItemIsReference: null,
        ItemReferenceLoopHandling: null,
        ItemTypeNameHandling: null,
        ItemRequired: null,
        ItemNullValueHandling: null,
        MissingMemberHandling: null,
        ExtensionDataGetter: null,
        ExtensionDataSetter: null,
        MemberSerialization: not MemberSerialization.Fields,
        OnErrorCallbacks.Count: 0,
        OnSerializingCallbacks.Count: 0,
        OnSerializedCallbacks.Count: 0,
        OnDeserializingCallbacks.Count: 0,
        OnDeserializedCallbacks.Count: 0,
    };
}
