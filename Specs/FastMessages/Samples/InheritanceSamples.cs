namespace ActorUdp.Specs.FastMessages.Samples;

/// <summary>Virtual, overridden, hidden and inherited members.</summary>
internal static class InheritanceSamples
{
    public static object[] Create() =>
    [
        new OrderCreated("7", 1, "ann"), new OrderCreated(null!, 0, null!),
        new OrderCancelled { OrderId = "7", Reason = "late" },
        new OrderCancelled { OrderId = "7", Reason = null, IsFinal = false },
        new PremiumUser("a", "e", 3, 20), new PremiumUser("a", "e", null, 0),
        new LoudAnimal { Sound = "wow" }, new LoudAnimal { Sound = "" }, new LoudAnimal(),
        new HidesMember { Value = "text" }, Hidden("text", 5), new HidesMember(),
        new HidesWithOtherConstructor("text", 5),
        new OverriddenComputed { Rate = 2 }, new OverriddenComputed { Rate = 0 },
        new InheritsPrivateState("secret", "a"), new InheritsPrivateState(null, "a"),
        new SamePrivateNames(1, 2), new SamePrivateNames(0, 0),
        new InheritsPrivateSetter("a") { Text = "b" }, new InheritsPrivateSetter(null!),
        new ClosedGeneric { Value = 5, Name = "n" }, new ClosedGeneric(),
        new ByInterface { Id = 4 }, new ByInterface { Id = 0 },
        ExplicitInterface.Of(7), ExplicitInterface.Of(0),
        new OpenRequest("a") { CorrelationId = new Guid("11111111-2222-3333-4444-555555555555") },
        new OpenRequest("a") { CorrelationId = Guid.Empty },
        new SealedProperty { Kind = "x" }, new SealedProperty { Kind = null },
        new ThirdLevel { A = 1, B = 2, C = 3 }, new ThirdLevel { A = 0, B = 0, C = 0 },
    ];

    private static HidesMember Hidden(string text, int number)
    {
        var message = new HidesMember { Value = text };
        ((HasMember)message).Value = number;
        return message;
    }
}

public abstract record OrderEvent(string OrderId, int Version);

public sealed record OrderCreated(string OrderId, int Version, string Customer) : OrderEvent(OrderId, Version);

public abstract class OrderCommand
{
    public string OrderId { get; init; } = "";

    public bool IsFinal { get; set; } = true;
}

public sealed class OrderCancelled : OrderCommand
{
    public string? Reason { get; set; } = "none";
}

public sealed record PremiumUser(string Name, string Email, int? Age, int Discount) : CreateUser(Name, Email, Age);

public abstract class Animal
{
    public virtual string Sound { get; set; } = "";
}

public sealed class LoudAnimal : Animal
{
    public override string Sound { get; set; } = "bark";
}

public class HasMember
{
    public int Value { get; set; } = 1;
}

public sealed class HidesMember : HasMember
{
    public new string? Value { get; set; } = "initial";
}

public class HasGetter(int value)
{
    public int Value { get; } = value;
}

public sealed class HidesWithOtherConstructor(string value, int number) : HasGetter(number)
{
    public new string Value { get; } = value;
}

public abstract class Rated
{
    public int Rate { get; set; } = 1;

    public abstract int Total { get; }
}

public sealed class OverriddenComputed : Rated
{
    public override int Total => Rate * 10;
}

public class HasPrivateState(string? secret)
{
    private readonly string? _secret = secret;

    public bool Knows(string text) => _secret == text;
}

public sealed class InheritsPrivateState(string? secret, string name) : HasPrivateState(secret)
{
    public string Name { get; } = name;
}

public class HasPrivateName(int number)
{
    private readonly int _value = number;

    public int First => _value;
}

public sealed class SamePrivateNames(int first, int second) : HasPrivateName(first)
{
    private readonly int _value = second;

    public int Second => _value;
}

public class HasPrivateSetter
{
    public string? Name { get; private set; }

    protected void Rename(string? name) => Name = name;
}

public sealed class InheritsPrivateSetter : HasPrivateSetter
{
    public InheritsPrivateSetter(string name) => Rename(name);

    private InheritsPrivateSetter()
    {
    }

    public string? Text { get; set; }
}

public class OpenGeneric<T>
{
    public T? Value { get; set; }
}

public sealed class ClosedGeneric : OpenGeneric<int>
{
    public string? Name { get; set; }
}

public interface IHasId
{
    int Id { get; }

    string Label => $"#{Id}";
}

public sealed class ByInterface : IHasId
{
    public int Id { get; set; } = 3;
}

public sealed class ExplicitInterface : IHasId
{
    private int _id;

    int IHasId.Id => _id;

    public string Name { get; set; } = "n";

    public static ExplicitInterface Of(int id) => new() { _id = id };
}

public abstract record Request
{
    public Guid CorrelationId { get; init; } = new("99999999-2222-3333-4444-555555555555");
}

public sealed record OpenRequest(string Path) : Request;

public class HasKind
{
    public virtual string? Kind { get; set; } = "base";
}

public class SealedProperty : HasKind
{
    public sealed override string? Kind { get; set; } = "derived";
}

public class FirstLevel
{
    public int A { get; set; } = 1;
}

public class SecondLevel : FirstLevel
{
    public int B { get; set; } = 1;
}

public sealed class ThirdLevel : SecondLevel
{
    public int C { get; set; } = 1;
}
