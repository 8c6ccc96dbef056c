using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>The queries by which an upgrade reads a space with rules. The <i>cut</i> is the history of the owner's notice.</summary>
internal static class SpaceQueries
{
    /// <summary>A query for the space's owners and their notices. It returns <see cref="Notices"/>.</summary>
    public sealed record GetNotices : Query
    {
        protected override object Answer(RetiredSpace ruled, DecryptedContents contents)
        {
            var notices = contents.Moves.Select(move => (move.To, KeyId.Parse(contents.Outer.PersonOf(contents.NoticeOf(move.To, move.Author)))));
            return new Notices([.. contents.Outer.Owners.Keys.Select(owner => KeyId.Parse(owner))], [.. notices]);
        }
    }

    /// <summary>A query for the present members who belong in the group. It returns an array of <see cref="Migrant"/>.</summary>
    public sealed record GetMembers : Query
    {
        protected override object Answer(RetiredSpace ruled, DecryptedContents contents) => new MigrantSearch(ruled, contents).Run();
    }

    /// <summary>A query for the text of the group's first base, as bytes. Without the group's notice, it has the present items.</summary>
    public sealed record GetBase(ContentHash Group) : Query
    {
        protected override object Answer(RetiredSpace ruled, DecryptedContents contents)
        {
            var at = CutOf(contents, Group) is { } cut ? contents.At(cut) : contents.Log.FrontierVersion;
            var rules = ruled.RulesAt(at);
            var names = ruled.Space.Settle(at).Members.Select(map => map.Name).Union(rules.Maps.Keys);
            return FirstBase.Write(GroupItems.Of(rules, names.Select(name => (name, ruled.MapAt(name, at) ?? ItemMap.Empty))), contents.Outer.Id);
        }
    }

    /// <summary>A query for all that these devices have written, and that the group lacks. It returns an array of <see cref="Leftover"/>.</summary>
    public sealed record GetLeftovers(ContentHash Group, string[] Devices) : Query
    {
        protected override object Answer(RetiredSpace ruled, DecryptedContents contents) =>
            new LeftoverSearch(ruled, contents, Devices).Run(CutOf(contents, Group));
    }

    /// <param name="Owners">The persons who own the space.</param>
    /// <param name="All">Each notice's group, and the person who has written it.</param>
    public sealed record Notices(KeyId[] Owners, (ContentHash Group, KeyId Owner)[] All);

    public abstract record Query : RuleMessages.Query
    {
        protected sealed override object AnswerFor(ReplicatedSpace space, GroupSpace ruled, DagVersion at) =>
            ruled is RetiredSpace retired ? Answer(retired, (DecryptedContents)space.Scope.ExternalPermissions!) : Ruling.No("the object is a group already");

        protected abstract object Answer(RetiredSpace ruled, DecryptedContents contents);
    }

    // Returns a version of the encrypted log, or null if this device lacks the notice.
    private static DagVersion? CutOf(DecryptedContents contents, ContentHash group) => contents.Moves.Where(move => move.To == group)
        .Select(move => contents.Outer.Scope.Log.VersionOf(contents.NoticeOf(group, move.Author)))
        .Cast<DagVersion?>()
        .FirstOrDefault();
}
