using System.Diagnostics;
using System.Runtime.InteropServices;

namespace ActorUdp.Specs.MultiProcess.Support;

/// <summary>Starts programs whose system calls fail, as with a container's profile. See seccomp(2).</summary>
internal static class Seccomp
{
    private const string Perl = "/usr/bin/perl";

    // Calls prctl with PR_SET_NO_NEW_PRIVS and PR_SET_SECCOMP. In this process, other specs would inherit the filter.
    private const string Launcher = """
        my $filter = pack 'H*', shift;
        syscall(157, 38, 1, 0, 0, 0) == 0 or die $!;
        syscall(157, 22, 2, pack('S x6 P', length($filter) / 8, $filter)) == 0 or die $!;
        open STDERR, '>', shift or die $!;
        exec @ARGV or die $!;
        """;

    // Instructions and results of linux/filter.h and linux/seccomp.h.
    private const ushort Load = 0x20, JumpIfEqual = 0x15, Return = 0x06;
    private const uint Fail = 0x5_0000, Allow = 0x7fff_0000;

    public static string? Lack => IsLinuxOnX64 && File.Exists(Perl) ? null : "needs Linux on x64, and Perl";

    private static bool IsLinuxOnX64 => OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture == Architecture.X64;

    /// <summary>Describes how to start a program with a filter. A file gets its stderr.</summary>
    public static ProcessStartInfo Apply(ProcessStartInfo program, IEnumerable<Rule> rules, string errorFile)
    {
        Instruction[] filter = [.. rules.SelectMany(Compile), new(Return, 0, 0, Allow)];
        var bytes = Convert.ToHexString(MemoryMarshal.AsBytes(filter.AsSpan()));
        return new(Perl, ["-e", Launcher, bytes, errorFile, program.FileName, .. program.ArgumentList]);
    }

    private static IEnumerable<Instruction> Compile(Rule rule)
    {
        // The offsets are those of struct seccomp_data.
        (uint Offset, uint Value)[] tests = [(0, rule.Call), .. rule.Arguments.Select(one => (16 + (8 * one.Index), one.Value))];
        for (var i = 0; i < tests.Length; i++)
        {
            yield return new(Load, 0, 0, tests[i].Offset);
            yield return new(JumpIfEqual, 0, (byte)((2 * (tests.Length - i)) - 1), tests[i].Value);
        }
        yield return new(Return, 0, 0, Fail | rule.Error);
    }

    /// <param name="Call">The number of a system call.</param>
    /// <param name="Error">Its error number. With 0, the call does nothing, and reports success.</param>
    /// <param name="Arguments">The rule only applies to calls with these arguments.</param>
    internal sealed record Rule(uint Call, uint Error, params (uint Index, uint Value)[] Arguments);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Instruction(ushort Code, byte SkipIfTrue, byte SkipIfFalse, uint Value);
}

/// <summary>A theory that needs <see cref="Seccomp"/>.</summary>
public sealed class SeccompTheoryAttribute : TheoryAttribute
{
    public SeccompTheoryAttribute() => Skip = Seccomp.Lack;
}
