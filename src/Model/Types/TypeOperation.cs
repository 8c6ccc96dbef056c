using System.Globalization;

namespace Hhs.Model.Types;

/// <summary>Operation of a type in words, such as <c>set FIELD=VALUE</c>, and the payload that it comes to.</summary>
/// <remarks>
/// <c>N</c> is a whole number, <c>FIELD</c> and <c>TEXT</c> are texts, <c>INDEX</c>, <c>FROM</c> and <c>BEFORE</c> are places, <c>VALUE</c> is anything.
/// With <c>...</c> at the end it takes several.
/// </remarks>
public sealed class TypeOperation
{
    private readonly Func<Literal[], ReplicatedObject?, DagVersion?, IEnumerable<Literal.Map>> _make;
    private readonly string[] _kinds;
    private readonly bool _takesSeveral;

    /// <summary>An operation whose payload depends on its arguments alone.</summary>
    /// <param name="words">The word, and what it takes.</param>
    /// <param name="make">Makes the payload of arguments that fit.</param>
    public TypeOperation(string words, Func<Literal[], Literal.Map> make) : this(words, (given, _, _) => [make(given)]) { }

    private TypeOperation(string words, Func<Literal[], ReplicatedObject?, DagVersion?, IEnumerable<Literal.Map>> make)
    {
        (_make, _takesSeveral, Words) = (make, words.EndsWith("...", StringComparison.Ordinal), words.TrimEnd('.'));
        _kinds = Takes.Split(["=", ".."], StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>An operation whose payload depends on the rules of the object; without one, on those of our own types.</summary>
    internal static TypeOperation On<T>(string words, Func<Literal[], T?, Literal.Map> make) where T : ReplicatedObject =>
        new(words, (given, on, _) => [make(given, on as T)]);

    /// <summary>An operation on places in what an object shows at a version; it can come to several payloads.</summary>
    internal static TypeOperation At<T>(string words, Func<Literal[], T, DagVersion, IEnumerable<Literal.Map>> make) where T : ReplicatedObject =>
        new(words, (given, on, at) => make(given, (T)on!, at!)) { IsOnPlaces = true };

    /// <summary>The word and what it takes.</summary>
    public string Words { get; }

    /// <summary>The word.</summary>
    public string Word => Words.Split(' ')[0];

    /// <summary>What it takes; empty for nothing.</summary>
    public string Takes => Words[Word.Length..].TrimStart();

    /// <summary>Whether it can only be made where the object is.</summary>
    internal bool IsOnPlaces { get; private init; }

    /// <summary>Whether these are arguments for it.</summary>
    public bool Fits(Literal[] arguments)
    {
        bool isCountRight = arguments.Length == _kinds.Length || (_takesSeveral && arguments.Length > _kinds.Length);
        return isCountRight && _kinds.Zip(arguments, IsOfKind).All(fits => fits);

        static bool IsOfKind(string kind, Literal given) => kind switch
        {
            "VALUE" => true,
            "FIELD" or "TEXT" => given is Literal.String,
            _ => TryWhole(given, out _),
        };
    }

    /// <summary>The payloads that it comes to; with the object and a version, for one on places.</summary>
    /// <exception cref="ArgumentException">It does not take these arguments, or there is no such place.</exception>
    internal IEnumerable<Literal.Map> Make(Literal[] arguments, ReplicatedObject? on = null, DagVersion? at = null) =>
        Fits(arguments)
            ? _make(arguments, on, at)
            : throw new ArgumentException($"'{Word}' takes {(Takes.Length == 0 ? "nothing" : Takes)}");

    /// <summary>The number that an argument says.</summary>
    /// <exception cref="ArgumentException">It is no whole number.</exception>
    public static long Whole(Literal argument) =>
        TryWhole(argument, out long number) ? number : throw new ArgumentException($"{argument} is not a whole number");

    // -1 is the end.
    internal static int Place(Literal argument, int end) => Whole(argument) switch
    {
        -1 => end,
        >= 0 and <= int.MaxValue and var index => (int)index,
        var none => throw new ArgumentException($"there is no index {none}"),
    };

    // A number of JSON is a double: larger ones are texts.
    private static bool TryWhole(Literal literal, out long number)
    {
        if (literal is Literal.String text) return long.TryParse(text.Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);
        number = literal is Literal.Number { Value: var value } && Math.Abs(value) <= 1L << 53 ? (long)value : 0;
        return literal is Literal.Number whole && whole.Value == number;
    }
}
