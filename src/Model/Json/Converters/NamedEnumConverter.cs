using System.Text.Json.Serialization;

namespace Hhs.Model.Json.Converters;

/// <summary>One of several cases by its name; a number says nothing to a reader.</summary>
/// <typeparam name="T">The cases.</typeparam>
[EditorBrowsable(Never)] public sealed class NamedEnumConverter<T>() : JsonStringEnumConverter<T>(null, allowIntegerValues: false) where T : struct, Enum;
