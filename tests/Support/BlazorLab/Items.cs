using System.Text.Json.Serialization;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;

namespace Hhs.BlazorLab;

// The tests compile this file too.

public sealed record Todo(string Text, bool Done = false, Attachment? File = null);

public sealed record Visit(string Notes);

public sealed record Post(string By, string Text);

public sealed record Forum(MapMember<Post> Posts);

public sealed record Topic(string Title, string Minutes, decimal Cost, DateTimeOffset Due, string? Place = null);

public sealed record Club(MapMember<Post> Posts, MapMember<Topic> Agenda);

public sealed record Shop(CountersMember Stock, MapMember<Todo> Orders);

[JsonSerializable(typeof(Todo)), JsonSerializable(typeof(Visit)), JsonSerializable(typeof(Post)), JsonSerializable(typeof(Topic))]
public sealed partial class LabJson : JsonSerializerContext;
