using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Gives the members of an object the values that were sent. What the object has created for itself is filled, because handlers,
/// views and private fields may refer to it. What it may share, or what can't be changed, is replaced.
/// </summary>
/// <param name="reader">The reader.</param>
/// <param name="target">The object.</param>
/// <param name="constructors">One of them has created it; empty: any.</param>
internal readonly struct Restorer(ExactReader reader, object target, ConstructorInfo[] constructors)
{
    private readonly OwnObjects _own = new(target, constructors);

    /// <summary>The object that holds the others.</summary>
    private object? Parent { get; init; }

    /// <exception cref="Newtonsoft.Json.JsonSerializationException">The member can't get the value.</exception>
    public void Restore(MemberShape member, object? value)
    {
        member.TryGet(target, out var current);
        if (member.Role == MemberRole.Filled)
        {
            TryFillItems(current, value);
            return;
        }
        if (Stays(current, value) || (member.MayShowPrivateState && Equals(current, value)))
            return;
        if (member.Role == MemberRole.Computed)
        {
            if (!Items.AreChangeableIn(member.Declared) || !TryFillItems(current, value))
                throw member.Refusal("No constructor gets it.");
            return;
        }
        var stored = member.Field?.GetValue(target);

        // The getter may return a view or a copy of its field.
        var keepsType = value is not null
            && (current?.GetType() == value.GetType() || member.Field?.FieldType.IsInstanceOfType(value) == false);
        if (stored is not null && value is not null && TryFill(stored, value, keepsType))
            return;
        if (member.Contract.Writable)
            reader.SetterOf(member).SetValue(target, value);
        else if (!member.TryStore(target, value, keepsType) && member.Field is not null)
            throw member.Refusal($"Its field can't hold a {value!.GetType()}.");
    }

    /// <summary>Returns the object behind a member if it may be filled; otherwise null.</summary>
    public object? OwnValueOf(MemberShape member)
    {
        if (member.Role == MemberRole.Filled)
            return member.TryGet(target, out var current) ? current : null;
        var stored = member.Field?.GetValue(target);
        return _own.Contains(stored) ? stored : null;
    }

    public bool IsTool(object current) =>
        reader.ContractOf(current.GetType()) is JsonObjectContract contract && ObjectShape.Of(contract).IsTool;

    private static bool TryFillItems(object? current, object? value) =>
        current is not null && value is IEnumerable items && Items.TryFill(current, items);

    // An equal object may be a singleton, or have state that JSON doesn't show.
    private bool Stays(object? current, object? value)
    {
        if (ReferenceEquals(current, value))
            return true;

        // A copy has no parent yet if the parent's constructor has parameters.
        if (current is null || value is null)
            return current is not null && ReferenceEquals(current, Parent);
        if (current is string or ValueType)
            return current is string ? current.Equals(value) : RuntimeHelpers.Equals(current, value);
        if (current is ICollection own && value is ICollection sent && own.Count != sent.Count)
            return false;
        if (IsTool(current) || reader.Values.Are(current, value))
            return true;
        return reader.TryWrite(current) is { } json && json == reader.TryWrite(value);
    }

    private bool TryFill(object stored, object value, bool keepsType)
    {
        if (keepsType && _own.Contains(stored) && TryFillOwn(stored, value))
            return true;
        if (stored is not IEnumerable || value is not IEnumerable items || _own.Behind(stored) is not { } source)
            return false;

        // Keys and queries only show a part of their source, and follow it.
        var showsAll = stored.GetType().Namespace == "System.Collections.ObjectModel";
        return showsAll ? Items.TryFill(source, items) : stored is IEnumerator || stored.GetType().IsNested;
    }

    private bool TryFillOwn(object own, object value)
    {
        if (own is StringBuilder text && value is StringBuilder sent)
        {
            text.Clear().Append(sent);
            return true;
        }
        if (reader.ContractOf(own.GetType()) is JsonObjectContract contract)
            return own.GetType() == value.GetType() && TryFillMembers(own, value, contract);
        return value is IEnumerable items && Items.TryFill(own, items);
    }

    private bool TryFillMembers(object own, object copy, JsonObjectContract contract)
    {
        var type = own.GetType();
        if (TrivialCode.IsOfDotNet(type) || contract.Converter is not null || reader.Converts(type))
            return false;
        var parameters = ((JsonObjectContract)reader.Contracts.ResolveContract(type)).CreatorParameters;
        var inner = new Restorer(reader, own, []) { Parent = target };
        List<(MemberShape Member, object? Value)> values = [];
        foreach (var member in ObjectShape.Of(contract).Members.Where(member => member.Role != MemberRole.Computed))
        {
            if (!member.TryGet(copy, out var value) || !IsSent(member, copy, value))
                continue;

            // The constructor may derive private state from a value that never changes.
            var isArgument = member.Role == MemberRole.Parameter
                || (contract.DefaultCreator is null && parameters.Contains(member.Contract.PropertyName!));
            var isFixed = isArgument && (!member.Contract.Writable || member.Field is { IsInitOnly: true });
            if (!isFixed)
                values.Add((member, value));
            else if (!member.TryGet(own, out var current) || !inner.Stays(current, value))
                return false;
        }
        foreach (var (member, value) in values)
            inner.Restore(member, value);
        return true;
    }

    private static bool IsSent(MemberShape member, object copy, object? value) =>
        member.Contract.ShouldSerialize?.Invoke(copy) != false && !(value is null && member.IsOmittedByChoice(value));
}
