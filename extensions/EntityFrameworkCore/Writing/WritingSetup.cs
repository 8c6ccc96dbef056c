using System.Security.Claims;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Hosting;
using Hhs.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Registers the check that applies devices' writes to the tables, and the map that keeps their files.</summary>
internal static class WritingSetup
{
    public static void Add(HhsBuilder maps, RowsDefinition rows)
    {
        maps.Check(ApplyAsync, new() { OncePerWrite = true });
        maps.AddMaps<KeptFile>(FileKeeper.FamilyOf(rows.Family)).Check((Change<KeptFile> _) => "Only the server can change this.");

        async Task<string?> ApplyAsync(Change<JsonObject> change, ClaimsPrincipal user, IServiceProvider services, CancellationToken cancel)
        {
            var family = services.GetRequiredKeyedService<RowFamily>(rows.Family);
            if (family.ScopeOf(change.Name) is not { } scope) return "This collection has no rows.";
            try
            {
                return await new WriteTransaction(new(family, scope, change, user, cancel)).RunAsync().ConfigureAwait(false);
            }
            catch (Exception error) when (!cancel.IsCancellationRequested)
            {
                // The core's message names only the map.
                throw new InvalidOperationException($"A device's write of '{Reject.Excerpt(change.Key)}' could not be applied to the tables.", error);
            }
        }
    }
}
