using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Model.Json.Converters;

/// <summary>Guard that keeps versions out of JSON: their numbers mean something to one log alone. A <see cref="Position"/> says the same everywhere.</summary>
[EditorBrowsable(Never)] public sealed class DagVersionConverter : JsonConverter<DagVersion>
{
    /// <summary>Never reads.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override DagVersion Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => throw new NotSupportedException(Why);

    /// <summary>Never writes.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override void Write(Utf8JsonWriter writer, DagVersion value, JsonSerializerOptions options) => throw new NotSupportedException(Why);

    private const string Why = "a version is for the log that made it: write its Position";
}
