using System.Globalization;

namespace Hhs.Bench.Runner;

/// <summary>The values of a scenario's parameters, from the command line or from their defaults.</summary>
internal sealed class Arguments
{
    private readonly OrderedDictionary<string, string> _values = [];

    public Arguments(Scenario scenario, string[] words)
    {
        string[] named = [.. scenario.Parameters.Where(parameter => !parameter.EndsWith("...", StringComparison.Ordinal))];
        foreach (var (index, parameter) in named.Index())
        {
            string[] parts = parameter.Split('=');
            Error ??= Bind(parts[0], words.ElementAtOrDefault(index), parts.ElementAtOrDefault(1));
        }
        Rest = [.. words.Skip(named.Length)];
        if (Rest.Length > 0 && named.Length == scenario.Parameters.Length) Error ??= $"unexpected argument '{Rest[0]}'";
    }

    /// <summary>The reason why the command line does not fit the scenario, or null if it fits.</summary>
    public string? Error { get; }

    /// <summary>The words after the named parameters.</summary>
    public string[] Rest { get; }

    public string this[string name] => _values[name];

    public int Int(string name) => int.Parse(this[name], CultureInfo.InvariantCulture);

    public double Double(string name) => double.Parse(this[name], CultureInfo.InvariantCulture);

    public override string ToString() => string.Join(' ', _values.Select(pair => $"{pair.Key}={pair.Value}").Concat(Rest));

    // The default decides the parameter's type.
    private string? Bind(string name, string? given, string? fallback)
    {
        if ((given ?? fallback) is not { } value) return $"{name} is missing";
        if (IsInteger(fallback) && !IsInteger(value)) return $"{name} must be a whole number, not '{value}'";
        if (IsNumber(fallback) && !IsNumber(value)) return $"{name} must be a number, not '{value}'";
        _values[name] = value;
        return null;
    }

    private static bool IsInteger(string? text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    private static bool IsNumber(string? text) => double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out _);
}
