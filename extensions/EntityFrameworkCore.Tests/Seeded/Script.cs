using System.Collections.Concurrent;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>The random choices of one run, its unique values, and the record of its steps.</summary>
internal sealed class Script(int seed)
{
    private readonly List<string> _steps = [];
    private int _values;

    public int Seed => seed;

    /// <summary>Chooses the steps. They are the same in each run of a seed.</summary>
    public Random Steps { get; } = new(seed);

    /// <summary>Chooses among the rows that exist at a moment, which depends on the threads.</summary>
    public Random Rows { get; } = new(~seed);

    /// <summary>The transactions of all devices. Each is here before any device can show it.</summary>
    public ConcurrentQueue<Transaction> Transactions { get; } = [];

    /// <summary>Returns a new value, such as <c>v17</c>. Later values have higher numbers.</summary>
    public string NextValue() => $"v{++_values}";

    public static int NumberOf(string value) => int.Parse(char.IsAsciiDigit(value[^1]) ? value[1..] : value[1..^1]);

    public T? Pick<T>(IEnumerable<T> rows) => rows.ToArray() is { Length: > 0 } all ? all[Rows.Next(all.Length)] : default;

    public void Note(string step) => _steps.Add($"{DateTime.UtcNow:mm:ss.fff} {step}");

    public override string ToString() => string.Join('\n', _steps);
}
