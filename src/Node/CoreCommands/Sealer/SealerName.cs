using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Ruled;
using Hhs.Node.Commands.Spaces;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Enters the sealer into the map of the members' names, where a group's page looks for it (group/sealer.js).</summary>
/// <remarks>Any member can take the same name. Only <see cref="SealerState.Code"/> identifies the machine.</remarks>
internal static class SealerName
{
    public static async Task WriteIfMissingAsync(HhsNode node, ObjectHandle handle, Report report, CancellationToken cancel)
    {
        if (await TryWriteAsync(handle, cancel) is not { } reason || (await handle.SealerAsync(cancel)).IsThisDevice) return;
        report.Warn($"the app cannot list this sealer by name ({Report.Visible(reason)}). "
            + $"An owner can still appoint it, with appointSealer or 'hhs seal SPACE --appoint --device {node.KeyId}'");
    }

    // Returns the reason for a failure, or null if this device has a name.
    private static async Task<string?> TryWriteAsync(ObjectHandle handle, CancellationToken cancel)
    {
        var space = await SpaceCommand.OpenAsync(handle);
        var people = (await space.MembersAsync(cancel)).FirstOrDefault(map => map.Name == Map);
        if (people is null) return $"the rules have no map {Map}";

        string author = await handle.AskAsync<string>(new RuledMessages.GetAuthor(), null, cancel);
        var naming = new Transaction().Do(people, RuledPayloads.Put(author, Literal.Map.Of(("name", Name))));
        if (await space.RefusalOfAsync(naming, cancel) is { } refusal) return refusal.Text;

        naming.Require(people.Condition("absent", ItemLayout.Field(author, "")));
        if (await space.RefusalOfAsync(naming, cancel) is null) await space.TransactAsync(naming, OnConflict.Void, cancel);
        return null;
    }

    private const string Map = "People";
    private const string Name = "Always-on sealer";
}
