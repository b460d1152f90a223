namespace System.Runtime.CompilerServices;

/// <summary>.NET knows this attribute by its name. With it, rewritten assemblies may call the internal replacements.</summary>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
internal sealed class IgnoresAccessChecksToAttribute(string assemblyName) : Attribute
{
    public string AssemblyName => assemblyName;
}
