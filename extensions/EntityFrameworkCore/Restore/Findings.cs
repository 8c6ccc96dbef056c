using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Stores the findings of a restore as rows of <see cref="HhsWrite"/>, which an operator can also read with SQL, and reads them back.</summary>
internal static class Findings
{
    public static IEnumerable<HhsWrite> OfLostWrites(RowFamily family, string scope, IEnumerable<Change<JsonObject>> writes)
    {
        var now = family.UtcNow;
        foreach (var (index, write) in writes.Index())
        {
            var kind = write.IsEdit ? LostWriteKind.Edit : write.Written.Count > 0 ? LostWriteKind.Add : LostWriteKind.Delete;
            var values = write.Written.ToDictionary(property => property.Name, property => property.Value);
            var row = NewRow(family, scope, write.Key, WriteOutcome.Lost);
            row.Id = ReceiptId.Of(write);
            row.UserId = write.UserId is null ? null : StorageModel.Fit(write.UserId, StorageModel.UserIdLengthMax);
            // Sorting by the time must give the order of the writes, and PostgreSQL stores whole microseconds.
            row.Time = now.AddMicroseconds(index);
            string? transaction = write.IsInTransaction ? write.WriteId : null;
            row.Values = JsonSerializer.Serialize(new Details(kind, write.Time, values, write.After ?? write.Before, transaction), Json);
            yield return row;
        }
    }

    /// <summary>Returns a finding with an empty key for the scope itself, and one for each row in which the map differs from the tables.</summary>
    public static async Task<List<HhsWrite>> OfForgottenHistoryAsync(RowFamily family, DbContext db, string scope, CancellationToken cancel)
    {
        var shown = await family.Maps[scope].ToDictionaryAsync(cancel).ConfigureAwait(false);
        List<RowData> rows = [];
        foreach (var table in family.Tables) rows.AddRange(await table.Queries.ReadAsync(db, [scope], cancel).ConfigureAwait(false));
        var stored = (await RowItems.CreateAsync(family.Keys, db, rows, cancel).ConfigureAwait(false)).ToDictionary();

        List<HhsWrite> findings = [NewRow(family, scope, "", WriteOutcome.Unknown)];
        foreach (string key in shown.Keys.Union(stored.Keys).Where(key => family.TableOf(key) is not null))
        {
            var versions = new Versions(shown.GetValueOrDefault(key), stored.GetValueOrDefault(key));
            if (RowItems.AreSame(versions.InTables, versions.OnDevices)) continue;
            findings.Add(NewRow(family, scope, key, WriteOutcome.Unknown));
            findings[^1].Values = JsonSerializer.Serialize(versions, Json);
        }
        return findings;
    }

    public static LostWrite ToLostWrite(HhsWrite row)
    {
        var details = JsonSerializer.Deserialize<Details>(row.Values!, Json)!;
        return new(row.Scope, row.ItemKey, row.UserId, details.Kind, details.Values)
        {
            Item = details.Item,
            TransactionId = details.TransactionId,
            WrittenAt = details.WrittenAt,
            FoundAt = new(row.Time, TimeSpan.Zero),
        };
    }

    /// <summary>Returns the scope and the id of a finding's transaction, or null if it belongs to none.</summary>
    public static (string Scope, string Id)? TransactionOf(HhsWrite row) =>
        row.Outcome == WriteOutcome.Lost && ToLostWrite(row).TransactionId is { } id ? (row.Scope, id) : null;

    public static DifferingRow ToDifferingRow(HhsWrite row)
    {
        var versions = JsonSerializer.Deserialize<Versions>(row.Values!, Json)!;
        return new(row.Scope, row.ItemKey, versions.OnDevices, versions.InTables) { FoundAt = new(row.Time, TimeSpan.Zero) };
    }

    private static HhsWrite NewRow(RowFamily family, string scope, string key, WriteOutcome outcome) => new()
    {
        Id = Guid.NewGuid(),
        FamilyId = family.Id,
        Family = family.Name,
        Scope = scope,
        ItemKey = StorageModel.Fit(key, StorageModel.NameLengthMax),
        Time = family.UtcNow,
        Outcome = outcome,
    };

    private sealed record Details(
        LostWriteKind Kind, DateTimeOffset? WrittenAt, Dictionary<string, JsonElement> Values, JsonObject? Item, string? TransactionId);

    private sealed record Versions(JsonObject? OnDevices, JsonObject? InTables);

    // An operator reads these texts in a database tool, so letters such as "ü" are not escaped.
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
}
