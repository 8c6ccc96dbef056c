using System.Text.Json.Nodes;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>A device's transaction of one order and its lines.</summary>
/// <param name="Device">The writer.</param>
/// <param name="Order">The name of the order.</param>
internal sealed record Transaction(Device Device, string Order)
{
    public List<OrderChange> Changes { get; } = [];

    /// <summary>The reason with which the server must refuse a new order, or null.</summary>
    public string? Reason { get; set; }

    /// <summary>True if the device wrote nothing, because an edited row had just left it.</summary>
    public bool HasFailed { get; set; }

    public bool AddsOrder => Changes.Exists(change => change.Row == Order && change.IsAddition);

    public bool Removes(string row) => Changes.Exists(change => change.Row == row && change.IsRemoval);

    public override string ToString() => $"the transaction of {Device} [{string.Join(", ", Changes)}]";
}

/// <summary>The addition, edit or removal of an order or line.</summary>
/// <param name="Key">The row's key.</param>
/// <param name="Row">The row's unique name.</param>
/// <param name="Notes">The unique value that is written, or null for a removal.</param>
internal sealed record OrderChange(string Key, string Row, string? Notes)
{
    /// <summary>The row as the writer saw it before, or null for an addition.</summary>
    public JsonObject? Before { get; set; }

    public string? Seen => (string?)Before?["notes"];

    public bool IsRemoval => Notes is null;

    public bool IsAddition => Before is null;

    public override string ToString() => IsRemoval ? $"remove {Row}" : IsAddition ? $"add {Notes} as {Key}" : $"set {Row} from {Seen} to {Notes}";
}
