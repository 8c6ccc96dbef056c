using System.Security.Claims;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;

namespace Hhs.EntityFrameworkCore;

/// <summary>A device's change of one item. The scope and the user are verified, and the key and the values are hostile.</summary>
internal sealed record DeviceWrite(RowFamily Family, string Scope, Change<JsonObject> Change, ClaimsPrincipal User, CancellationToken Cancel)
{
    /// <summary>The scope as it was before the batch, if the batch has several rows. Otherwise the tables still show that.</summary>
    public Lookahead? Lookahead { get; init; }

    /// <summary>The properties whose values come from an earlier step of the same transaction, so that they cannot be in conflict.</summary>
    public IReadOnlyCollection<string> OwnProperties { get; init; } = [];

    public bool IsAddition => Change is { IsRemoved: false, IsEdit: false };
}
