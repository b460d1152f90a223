using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>A class with members.</summary>
internal sealed class ObjectFormat(
    Type type, byte[] name, List<JsonMember> members, Action<JsonOutput, object> write, Func<JsonInput, int, object?>? read)
    : JsonFormat(type, name, members.Select(member => member.Type))
{
    /// <summary>Returns null if the contract has something that this class doesn't support.</summary>
    public static ObjectFormat? Create(JsonFormats formats, JsonObjectContract contract, byte[] name)
    {
        if (!IsSupported(contract))
            return null;
        var members = new List<JsonMember>();
        foreach (var property in contract.Properties.Where(property => !property.Ignored))
        {
            if (JsonMember.Create(contract, property) is not { } member)
                return null;
            members.Add(member);
        }
        var write = ObjectCode.Write(formats, contract, members);
        return new ObjectFormat(contract.UnderlyingType, name, members, write, ObjectCode.Read(formats, contract, members));
    }

    public override void Write(JsonOutput output, object value, bool hasNumber)
    {
        if (output.TryWriteReference(value, hasNumber) || !output.TryEnter(value))
            return;
        WriteHead(output, hasNumber ? output.Graph.Count : 0);
        write(output, value);
        output.WriteRaw("}"u8);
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
