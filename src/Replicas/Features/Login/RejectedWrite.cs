using Hhs.Replicas;

namespace Hhs.Actors.Collections;

/// <summary>A write that the app's server did not accept, with the item in its stored form. Source: docs/server/life-of-a-write.md#rejected.</summary>
/// <param name="Key">The key of the item or the id of the transaction. It is empty for a log or text.</param>
/// <param name="Item">The whole item as the user saw it after the write; null if the write was a removal.</param>
/// <param name="Reason">The reason, as a text for the user.</param>
public sealed record RejectedWrite(string Key, Literal? Item, string Reason)
{
    /// <summary>The kind of refusal, such as <c>too-long</c>, or null if it has no code. Source: docs/rows/refusals.md#refused-writes.</summary>
    public string? Code { get; init; } = DeviceRejections.DetailOf(Key, Reason)?.Code;

    /// <summary>The table of the row at fault, or null if none is known. In a transaction, that can be another row than this one.</summary>
    public string? CauseTable { get; init; } = DeviceRejections.DetailOf(Key, Reason)?.Table;

    /// <summary>The column at fault, by its name on devices, such as <c>notes</c>. It is null if none is known, or if another row is at fault.</summary>
    public string? Column { get; init; }

    internal RefusalDetail? Detail => Code is null ? null : new(Code, CauseTable, Column);

    /// <summary>The part of <see cref="Item"/> that the user wrote; null if the user wrote all of it.</summary>
    internal Literal? OwnValues { get; init; }

    internal RejectedWrite With(RefusalDetail? detail) =>
        detail is null ? this : this with { Code = detail.Code, CauseTable = detail.Table, Column = detail.Column };

    /// <summary>Returns the write without the values that came from the collection, which the server may have erased.</summary>
    internal RejectedWrite WithOwnValues() => this with { Item = OwnValues ?? Item, OwnValues = null };

    /// <summary>Marks all values as coming from the collection, as those of an undo do.</summary>
    internal RejectedWrite WithoutOwnValues() => Item is null ? this : this with { OwnValues = Item is Literal.String ? (Literal)"" : Literal.Map.Empty };

    internal RejectedWrite<T> Read<T>(ItemSerializer<T> serializer) where T : notnull
    {
        var typed = new RejectedWrite<T>(Key, default, IsRemoved: Item is null, Reason) { Code = Code, CauseTable = CauseTable, Column = Column };
        if (Item is null) return typed;
        bool fits = Key.Length == 0
            ? serializer.TryRead(Item, out var item, out string problem)
            : serializer.TryRead(new StoredItem(Key, JsonText.Write(Item)), out item, out problem);
        return typed with { Item = item, Problem = fits ? null : problem };
    }
}

/// <summary>A write that the app's server did not accept. Source: docs/server/life-of-a-write.md#rejected.</summary>
/// <param name="Key">The key of the item. It is empty for a log or text.</param>
/// <param name="Item">The whole item as the user saw it after the write; the default value for a removal or a <see cref="Problem"/>.</param>
/// <param name="IsRemoved">Whether the write was a removal.</param>
/// <param name="Reason">The reason, as a text for the user.</param>
/// <typeparam name="T">The type of the collection's items.</typeparam>
public sealed record RejectedWrite<T>(string Key, T? Item, bool IsRemoved, string Reason)
{
    /// <summary>The reason why the item does not fit <typeparamref name="T"/>; null if it fits.</summary>
    public string? Problem { get; init; }

    /// <inheritdoc cref="RejectedWrite.Code"/>
    public string? Code { get; init; }

    /// <inheritdoc cref="RejectedWrite.CauseTable"/>
    public string? CauseTable { get; init; }

    /// <inheritdoc cref="RejectedWrite.Column"/>
    public string? Column { get; init; }
}
