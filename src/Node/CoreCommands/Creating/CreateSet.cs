using Hhs.Model.Types.Set;

namespace Hhs.Node;

/// <c>hhs create set NAME</c>: creates a set.
internal static class CreateSet
{
    public static Command Make()
    {
        var elements = Options.Repeated("--element", "TEXT", "An initial element of the set; repeat for more");
        var barrierAdd = new Option<bool>("--barrier-add") { Description = "Add wins: 'hhs add --barrier' wins over concurrent removes" };
        var barrierDelete = new Option<bool>("--barrier-delete") { Description = "Remove wins: 'hhs remove --barrier' wins over concurrent adds" };
        var redundant = new Option<bool>("--accept-redundant-delete") { Description = "Allow removing an element that is not in the set" };
        var nested = new Option<bool>("--nested") { Description = "The elements are sets themselves" };
        var command = new Command("set", "Create a set (OR-Set). Operations: add, delete") { elements, barrierAdd, barrierDelete, redundant, nested };
        var originals = new OriginalOptions(command, "There, two equal concurrent changes are one operation");
        return CreateOptions.BuildCommand(command, parsed =>
        {
            bool nests = parsed.GetValue(nested), adds = parsed.GetValue(barrierAdd), deletes = parsed.GetValue(barrierDelete);
            if (adds && deletes) throw CommandException.BadInput("--barrier-add and --barrier-delete exclude each other: choose whether add or remove wins");
            if (nests && parsed.GetValue(elements)!.Length > 0) throw CommandException.BadInput("a nested set begins empty: leave out --element");
            return newObject => SetPayloads.Create(new SetOptions
            {
                Seed = newObject.Seed,
                InitialElements = parsed.GetValue(elements)!,
                ContentType = nests ? SetType.Id : null,
                AcceptRedundantDelete = parsed.GetValue(redundant),
                SupportBarrierAdd = adds ? true : null, SupportBarrierDelete = deletes ? true : null, Authority = newObject.Authority,
            }, originals.AreGiven(parsed));
        }, original: originals.Version);
    }
}
