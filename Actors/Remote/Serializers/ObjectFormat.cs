using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>A class with members.</summary>
internal sealed class ObjectFormat(
    Type type, byte[] name, List<JsonMember> members, Action<JsonOutput, object, int> write, Func<JsonInput, int, object?>? read)
    : JsonFormat(type, name, members.Select(member => member.Type))
{
    // Such an object contains no others.
    private readonly bool _isFlat = members.All(member => JsonCode.IsSimple(member.Type));

    /// <summary>Returns null if the contract has something that this class doesn't support.</summary>
    public static ObjectFormat? Create(JsonFormats formats, JsonObjectContract contract, byte[] name)
    {
        if (!IsSupported(contract))
            return null;
        var members = new List<JsonMember>();
        foreach (var property in contract.Properties.Where(IsCompiled))
        {
            if (JsonMember.Create(contract, property) is not { } member)
                return null;
            members.Add(member);
        }
        var write = formats.AreExact ? NoWrite : ObjectCode.Write(formats, contract, name, members);
        return new ObjectFormat(contract.UnderlyingType, name, members, write, ObjectCode.Read(formats, contract, members));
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
        if (read is null)
            output.OnUnusual();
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

    // A message with links has a member whose name is known, but not expected. So Newtonsoft reads it.
    private static bool IsCompiled(JsonProperty property) => property is { Ignored: false, ValueProvider: not LinksMember };

    private static void NoWrite(JsonOutput output, object value, int number) => output.Fail();

    private static bool IsSupported(JsonObjectContract contract) => contract is
    {
        OverrideCreator: null or { Target: not ExactCreator { Hidden: not null } },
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
