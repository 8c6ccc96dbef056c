using System.Text.Json.Serialization;

namespace Hhs.Samples.Blazor;

public sealed record Todo(string Text, bool Done);

[JsonSerializable(typeof(Todo))]
public sealed partial class AppJson : JsonSerializerContext;
