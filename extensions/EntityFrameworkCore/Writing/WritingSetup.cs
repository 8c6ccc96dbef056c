using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Hosting;
using Hhs.Login;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Registers the check that applies devices' writes to the tables, and the map that keeps their files.</summary>
internal static class WritingSetup
{
    public static void Add(HhsBuilder maps, RowsDefinition rows)
    {
        maps.CheckEntries(ApplyAsync, ApplyAdditionsAsync);
        maps.AddMaps<KeptFile>(FileKeeper.FamilyOf(rows.Family)).Check((Change<KeptFile> _) => "Only the server can change this.");

        async Task<IReadOnlyList<ItemRefusal>> ApplyAsync(CheckedEntry entry)
        {
            var family = entry.Services.GetRequiredKeyedService<RowFamily>(rows.Family);
            List<Change<JsonObject>> changes = [.. entry.Changes.Cast<Change<JsonObject>>()];
            if (family.ScopeOf(changes[0].Name) is not { } scope) return [.. changes.Select(change => NoRows(change.Key))];
            var later = entry.Later.Where(write => write.Count > 0).Select(BatchOf).SelectMany(write => write.AtomicParts);
            var batch = BatchOf(changes) with { BeginRow = entry.BeginItem, Steps = entry.Steps, Later = later };
            return await EntryWriter.WriteAsync(batch).ConfigureAwait(false);

            WriteBatch BatchOf(IEnumerable<object> written) =>
                new([.. written.Select(change => new DeviceWrite(family, scope, (Change<JsonObject>)change, entry.User, entry.Cancel))]);
        }

        Task<int> ApplyAdditionsAsync(CheckedEntry run)
        {
            var family = run.Services.GetRequiredKeyedService<RowFamily>(rows.Family);
            List<Change<JsonObject>> changes = [.. run.Changes.Cast<Change<JsonObject>>()];
            if (family.ScopeOf(changes[0].Name) is not { } scope) return Task.FromResult(0);
            return AdditionRun.ApplyAsync(changes.Select(change => new DeviceWrite(family, scope, change, run.User, run.Cancel)));
        }
    }

    private static ItemRefusal NoRows(string key) => new(key, "This collection has no rows.") { Detail = new(RefusalCodes.UnknownTable) };
}
