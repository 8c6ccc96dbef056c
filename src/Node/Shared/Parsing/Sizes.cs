using System.Globalization;

namespace Hhs.Node;

/// <summary>Parses and formats sizes in bytes, such as <c>512MiB</c>, <c>10 GiB</c> or <c>4096</c>.</summary>
internal static class Sizes
{
    /// <summary>Returns the size that an option gives, in bytes, or null if the option was left out.</summary>
    public static long? Read(Option<string?> option, ParseResult parsed)
    {
        if (parsed.GetValue(option) is not { } text) return null;
        if (TryParse(text, out long size)) return size;
        throw CommandException.BadInput($"{option.Name} must be a size such as 512MiB or 10GiB: '{text}' is not.");
    }

    public static bool TryParse(string text, out long size)
    {
        size = 0;
        int digits = text.AsSpan().IndexOfAnyExceptInRange('0', '9');
        var (number, unit) = digits < 0 ? (text, "") : (text[..digits], text[digits..].Trim());
        if (!Units.TryGetValue(unit, out int shift) || !long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out size)) return false;
        if (size is <= 0 || size > long.MaxValue >> (shift + 2)) return false;
        size <<= shift;
        return true;
    }

    /// <summary>Formats a number of bytes as B, KiB or MiB.</summary>
    public static string Text(double bytes) => bytes switch
    {
        < 1 << 10 => $"{Number(bytes)} B",
        < 1 << 20 => $"{Number(bytes / (1 << 10))} KiB",
        _ => $"{Number(bytes / (1 << 20))} MiB",
    };

    private static string Number(double number) => number.ToString(number < 10 ? "0.#" : "0", CultureInfo.InvariantCulture);

    private static readonly Dictionary<string, int> Units = new(StringComparer.OrdinalIgnoreCase)
    {
        [""] = 0, ["B"] = 0, ["K"] = 10, ["KiB"] = 10, ["M"] = 20, ["MiB"] = 20, ["G"] = 30, ["GiB"] = 30, ["T"] = 40, ["TiB"] = 40,
    };
}
