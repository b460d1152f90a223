namespace ActorUdp.TestKit.Rewritten;

/// <summary>
/// In a test project's output, the public methods of this class take the place of those of a type of .NET. Outside the
/// simulation, each must do what the original does.
/// </summary>
/// <remarks>
/// A replacement has the name and the parameters of the original. For an instance method, the object comes first. A constructor
/// is called <c>New</c>, and the accessors of a member X are <c>GetX</c>, <c>SetX</c>, <c>AddX</c> and <c>RemoveX</c>. The type's
/// generic parameters come before the method's.
/// </remarks>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
internal sealed class ReplacesAttribute(Type type) : Attribute
{
    public Type Type => type;
}
