using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Hhs.EntityFrameworkCore;

/// <summary>Converts a scope or a primary key to text and back. Each value has exactly one spelling, so equal texts mean equal values.</summary>
internal sealed class IdFormat
{
    private readonly Type _plainType;
    private readonly ValueConverter? _converter;

    private IdFormat(Type plainType, ValueConverter? converter) => (_plainType, _converter) = (plainType, converter);

    /// <summary>The type of the values in C#.</summary>
    public Type ClrType => _converter?.ModelClrType ?? _plainType;

    public bool IsText => _plainType == typeof(string);

    public bool IsNumber => _plainType == typeof(int) || _plainType == typeof(long);

    /// <summary>A spelling that fits the type.</summary>
    public string Sample => _plainType == typeof(Guid) ? Guid.AllBitsSet.ToString() : "1";

    /// <summary>Returns the format of int, long, Guid or string, and null for any other type.</summary>
    public static IdFormat? Of(Type type) => IsPlain(type) ? new(type, null) : null;

    /// <summary>Returns the format of a key that has one of those types, or is converted to one. Returns null for any other key.</summary>
    public static IdFormat? Of(IProperty key)
    {
        if (Of(Nullable.GetUnderlyingType(key.ClrType) ?? key.ClrType) is { } plain) return plain;
        var converter = key.GetValueConverter() ?? key.GetTypeMapping().Converter;
        return converter is not null && IsPlain(converter.ProviderClrType) ? new(converter.ProviderClrType, converter) : null;
    }

    public string ToText(object value) => Convert.ToString(_converter is null ? value : _converter.ConvertToProvider(value), CultureInfo.InvariantCulture)!;

    /// <summary>Returns the value of a hostile text, or null if the text is not the spelling of a value that a database can look up.</summary>
    public object? Parse(string text)
    {
        if (ParsePlain(text) is not { } plain) return null;
        try
        {
            object? value = _converter is null ? plain : _converter.ConvertFromProvider(plain);
            return value is not null && ToText(value) == text ? value : null;
        }
        // The app's own id type can validate its value with any exception.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>Returns the value of an item's property <c>id</c>.</summary>
    public JsonNode ToJson(string text) =>
        IsNumber ? JsonValue.Create(long.Parse(text, CultureInfo.InvariantCulture)) : JsonValue.Create(string.Concat(text.EnumerateRunes()));

    private object? ParsePlain(string text)
    {
        if (_plainType == typeof(int)) return int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : null;
        if (_plainType == typeof(long)) return long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : null;
        if (_plainType == typeof(Guid)) return Guid.TryParse(text, out var guid) ? guid : null;
        return IsStorable(text) ? text : null;
    }

    // PostgreSQL fails on a parameter with a NUL or a lone surrogate.
    private static bool IsStorable(ReadOnlySpan<char> text)
    {
        while (!text.IsEmpty)
        {
            if (Rune.DecodeFromUtf16(text, out var rune, out int length) != OperationStatus.Done || rune.Value == 0) return false;
            text = text[length..];
        }
        return true;
    }

    private static bool IsPlain(Type type) => type == typeof(int) || type == typeof(long) || type == typeof(Guid) || type == typeof(string);
}
