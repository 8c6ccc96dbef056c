using System.Globalization;

namespace Hhs.Model.Types;

/// <summary>An operation that can be invoked by name, such as <c>set FIELD=VALUE</c>. It converts the arguments into payloads.</summary>
/// <remarks>
/// In the syntax, <c>N</c> is an integer, <c>FIELD</c> and <c>TEXT</c> are strings, and <c>VALUE</c> is any value.
/// <c>INDEX</c>, <c>FROM</c> and <c>BEFORE</c> are indexes. A trailing <c>...</c> allows further arguments.
/// </remarks>
public sealed class TypeOperation
{
    private readonly Func<Literal[], ReplicatedObject?, DagVersion?, IEnumerable<Literal.Map>> _make;
    private readonly string[] _argumentKinds;
    private readonly bool _takesSeveral;

    /// <summary>Creates an operation whose payload depends only on its arguments.</summary>
    /// <param name="words">The operation's name, followed by the syntax of its arguments.</param>
    /// <param name="make">Builds the payload from arguments that match the syntax.</param>
    public TypeOperation(string words, Func<Literal[], Literal.Map> make) : this(words, (given, _, _) => [make(given)]) { }

    private TypeOperation(string words, Func<Literal[], ReplicatedObject?, DagVersion?, IEnumerable<Literal.Map>> make)
    {
        (_make, _takesSeveral, Words) = (make, words.EndsWith("...", StringComparison.Ordinal), words.TrimEnd('.'));
        _argumentKinds = Takes.Split(["=", ".."], StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>
    /// Creates an operation whose payload depends on the protocol rules of the target object.
    /// <paramref name="make"/> receives that object, or null if none was given. For null, it must use this library's own rules.
    /// </summary>
    internal static TypeOperation On<T>(string words, Func<Literal[], T?, Literal.Map> make) where T : ReplicatedObject =>
        new(words, (given, on, _) => [make(given, on as T)]);

    /// <summary>
    /// Creates an operation whose arguments are positions, such as the index of a list item.
    /// <paramref name="make"/> receives the object and the version that the positions refer to, and may return several payloads.
    /// </summary>
    internal static TypeOperation At<T>(string words, Func<Literal[], T, DagVersion, IEnumerable<Literal.Map>> make) where T : ReplicatedObject =>
        new(words, (given, on, at) => make(given, (T)on!, at!)) { TakesIndexes = true };

    /// <summary>The operation's name and argument syntax, such as <c>set FIELD=VALUE</c>.</summary>
    public string Words { get; }

    /// <summary>The operation's name, such as <c>set</c>.</summary>
    public string Word => Words.Split(' ')[0];

    /// <summary>The syntax of the arguments, such as <c>FIELD=VALUE</c>. Empty if there are no arguments.</summary>
    public string Takes => Words[Word.Length..].TrimStart();

    /// <summary>True if the arguments are positions, such as the index of a list item. Building the payloads then requires the object's contents.</summary>
    internal bool TakesIndexes { get; private init; }

    /// <summary>Returns true if the number and kinds of the arguments match the syntax.</summary>
    internal bool Fits(Literal[] arguments)
    {
        bool isCountRight = arguments.Length == _argumentKinds.Length || (_takesSeveral && arguments.Length > _argumentKinds.Length);
        return isCountRight && _argumentKinds.Zip(arguments, IsOfKind).All(fits => fits);

        static bool IsOfKind(string kind, Literal given) => kind switch
        {
            "VALUE" => true,
            "FIELD" or "TEXT" => given is Literal.String,
            _ => TryReadInteger(given, out _),
        };
    }

    /// <summary>Builds the operation's payloads. An operation that takes indexes also needs the object and a version.</summary>
    /// <exception cref="ArgumentException">The arguments do not match the syntax, or an index is out of range.</exception>
    internal IEnumerable<Literal.Map> Make(Literal[] arguments, ReplicatedObject? on = null, DagVersion? at = null) =>
        Fits(arguments)
            ? _make(arguments, on, at)
            : throw new ArgumentException($"'{Word}' takes {(Takes.Length == 0 ? "nothing" : Takes)}");

    /// <summary>Converts an argument, given as a number or as a string, to an integer.</summary>
    /// <exception cref="ArgumentException">The argument is not an integer.</exception>
    public static long Whole(Literal argument) =>
        TryReadInteger(argument, out long number) ? number : throw new ArgumentException($"{argument} is not a whole number");

    // Converts an argument to an index. The argument -1 means the end.
    internal static int ToIndex(Literal argument, int end) => Whole(argument) switch
    {
        -1 => end,
        >= 0 and <= int.MaxValue and var index => (int)index,
        var none => throw new ArgumentException($"there is no index {none}"),
    };

    // Integers beyond 2^53 must be passed as strings, because JSON numbers are doubles.
    private static bool TryReadInteger(Literal literal, out long number)
    {
        if (literal is Literal.String text) return long.TryParse(text.Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);
        number = literal is Literal.Number { Value: var value } && Math.Abs(value) <= 1L << 53 ? (long)value : 0;
        return literal is Literal.Number whole && whole.Value == number;
    }
}
