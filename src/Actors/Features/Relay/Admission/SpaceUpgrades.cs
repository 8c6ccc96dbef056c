using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Lets the owner of an admitted space bring its group, and finds the spaces that a group has replaced.</summary>
/// <remarks>
/// The members of a replaced space no longer count, because nobody removes anybody there. The relay cannot read the space's notice of the upgrade.
/// So it takes the founder's space that has all of the group's first members, and the fewest others.
/// </remarks>
/// <param name="admitted">The admitted objects.</param>
/// <param name="isGroup">Tells a group from a space.</param>
internal sealed class SpaceUpgrades(AdmittedObjects admitted, Predicate<ContentHash> isGroup)
{
    public bool IsReplaced(ContentHash id) => admitted.PartnerOf(id) is not null && !isGroup(id);

    /// <summary>Returns the first of an owner's objects that she may upgrade, or null.</summary>
    public ContentHash? FindUpgradable(IEnumerable<ContentHash> owned) =>
        owned.Where(id => !isGroup(id) && CountWithPartner(id) < GroupsMax).Select(id => (ContentHash?)id).FirstOrDefault();

    /// <summary>Records the spaces that these groups have replaced.</summary>
    public void MarkReplaced(IReadOnlyDictionary<ContentHash, GetMemberNodes.Result> objects)
    {
        foreach (var (group, members) in objects.Where(each => each.Value.Migrants.Length > 0 && CountWithPartner(each.Key) == 0))
        {
            var spaces = objects.Where(each => HasMigrants(each.Value, members.Migrants) && !isGroup(each.Key) && !IsReplaced(each.Key));
            if (spaces.OrderBy(space => space.Value.Persons.Length).ToArray() is [var best, ..]) admitted.Put(best.Key, group);
        }
    }

    private static bool HasMigrants(GetMemberNodes.Result space, string[] migrants) =>
        Array.Exists(space.Persons, member => member.Person == migrants[0] && member.Right == Right.Own)
        && !migrants.Except(space.Persons.Select(member => member.Person)).Any();

    private int CountWithPartner(ContentHash partner) => admitted.Ids.Count(id => admitted.PartnerOf(id) == partner);

    /// <summary>The number of groups for one space. Two owners may upgrade at once, or an owner may begin again on another device.</summary>
    public const int GroupsMax = 4;
}
