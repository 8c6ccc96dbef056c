using System.Text.Json;
using System.Text.Json.Serialization;

namespace HomeCare.Device;

// The columns that the server sends. A foreign key is the key of an item, such as "Client:1". A new row has no id until the server has saved it.
public sealed record Client(string Name, string Address);

public sealed record Visit(string ClientId, DateTime Start, Status Status = Status.Planned, string? Notes = null, int? Id = null);

public sealed record VisitTask(string VisitId, string Text, bool Done = false, int? Id = null);

public enum Status { Planned, Completed }

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
[JsonSerializable(typeof(Client)), JsonSerializable(typeof(Visit)), JsonSerializable(typeof(VisitTask))]
public sealed partial class CareJson : JsonSerializerContext;
