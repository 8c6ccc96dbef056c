using System.Reflection;
using System.Text.RegularExpressions;
using Hhs.Model.Json;

namespace Hhs.Fuzz.Tests;

/// <summary>The table of parsers is whole.</summary>
public partial class TableTests
{
    [Fact]
    public void Every_parser_is_in_the_fuzzing_table_or_listed_as_an_exception_with_a_reason()
    {
        var covered = Parsers.All.SelectMany(parser => parser.Covers).ToHashSet(StringComparer.Ordinal);
        string[] parsers = [.. Sources().SelectMany(assembly => assembly.GetTypes()).SelectMany(ParsersOf).Distinct().Order(StringComparer.Ordinal)];
        Assert.Contains("LiteralReader.TryRead", parsers);
        None(parsers.Except(covered).Except(Exceptions.Keys));
        None(Exceptions.Keys.Where(name => covered.Contains(name) || !parsers.Contains(name)));
    }

    [Fact]
    public void Every_method_named_in_the_fuzzing_table_exists()
    {
        var all = Sources().SelectMany(assembly => assembly.GetTypes()).SelectMany(type => type.GetMembers(Declared).Select(member => $"{NameOf(type)}.{member.Name}")).ToHashSet(StringComparer.Ordinal);
        None(Parsers.All.SelectMany(parser => parser.Covers).Where(name => !all.Contains(name)));
        None(FoundInputs.Rows.Except(Parsers.All.Select(parser => parser.Name)));
        Assert.Equal(Parsers.All.Count, Parsers.All.DistinctBy(parser => parser.Name).Count());
    }

    private static void None(IEnumerable<string> wrong) => Assert.True(!wrong.Any(), string.Join(", ", wrong));

    private static IEnumerable<string> ParsersOf(Type type) => type.GetMethods(Declared)
        .Where(method => (method.IsPublic || method.IsAssembly || method.IsFamilyOrAssembly) && Parser().IsMatch(method.Name) && method.GetParameters().Any(IsInput))
        .Select(method => $"{NameOf(type)}.{method.Name}");

    private static string NameOf(Type type) => type.Name.Split('`')[0];

    private static bool IsInput(ParameterInfo parameter)
    {
        var type = parameter.ParameterType.IsByRef ? parameter.ParameterType.GetElementType()! : parameter.ParameterType;
        return !parameter.IsOut && Inputs.Contains(type);
    }

    // Ours, whatever the tests bring with them.
    private static IEnumerable<Assembly> Sources() => Directory.EnumerateFiles(AppContext.BaseDirectory, "*.dll").Select(file => Path.GetFileNameWithoutExtension(file))
        .Where(name => name == "hhs" || (name.StartsWith("Hhs.", StringComparison.Ordinal) && !name.EndsWith(".Tests", StringComparison.Ordinal))).Select(Assembly.Load);

    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly HashSet<Type> Inputs =
    [
        typeof(string), typeof(byte[]), typeof(ReadOnlySpan<byte>), typeof(ReadOnlySpan<char>), typeof(ReadOnlyMemory<byte>), typeof(ReadOnlyMemory<char>), typeof(Span<byte>), typeof(Memory<byte>), typeof(Stream),
        typeof(Literal), typeof(Literal.Map),
    ];

    private static readonly Dictionary<string, string> Exceptions = new(StringComparer.Ordinal)
    {
        ["RestoreRecord.TryRead"] = "reads a setting that this node has written to its own store",
        ["Device.TryOpenAsync"] = "looks up a local name, and parses nothing",
        ["NodeLogin.TryOpenInFamilyAsync"] = "looks up a name from the app's own code, and parses nothing",
        ["ServedObjects.TryOpenInFamilyAsync"] = "implements that lookup",
        ["GroupReplica.TryOpen"] = "reads this device's own snapshot, and the first entry that 'group-create' tests",
        ["LocalCipher.TryDecrypt"] = "reads this device's own diary",
        ["HostCrypto.TryDecrypt"] = "is @noble/ciphers, which runs only in a page",
        ["HostCipher.TryOpen"] = "hands short boxes to what 'sealed' tests, and long ones to HostCrypto",
        ["SecureLink.TryDecrypt"] = "hands frames to what 'handshake' and 'sealed' test",
        ["SodiumProvider.TryOpen"] = "takes the name of a library from our own code",
        ["TimeCells.TryRead"] = "is DateTimeOffset.TryParse of .NET",
    };

    [GeneratedRegex("^Try(Read|Decode|Decrypt|Parse|Open|Take)")]
    private static partial Regex Parser();
}
