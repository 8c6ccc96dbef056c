using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Log;

namespace Hhs.Model.Tests.Types.Groups;

public sealed class GroupTypeTests
{
    private static readonly Literal.Map Create = GroupType.Create([1, 2, 3]), Later = Literal.Map.Of(("action", "add"));

    [Fact]
    public void The_first_entry_of_a_group_has_at_most_96_KiB()
    {
        Assert.True(GroupType.IsCreate(GroupType.Create(new byte[96 << 10])));
        Assert.False(GroupType.IsCreate(GroupType.Create(new byte[(96 << 10) + 1])));
    }

    [Fact]
    public void A_group_is_created_only_with_canonical_Base64_and_no_further_field()
    {
        Assert.Equal([1, 2, 3], GroupType.EntryOf(Create));
        foreach (var payload in (Literal.Map[])[Create.With("seed", "s"), Create.With("entry", "AR=="), Create.With("entry", Literal.Map.Empty)])
        {
            var entry = Entry.Make(payload, Position.Empty);
            Assert.IsType<Judgement.Refused>(new MemoryReplica(entry.Hash).Admit(entry));
        }
    }

    [Fact]
    public void A_group_that_was_stored_as_an_unknown_type_is_a_group_after_the_update_and_takes_no_entries()
    {
        var released = MemoryReplica.Of(Create, new TypeRegistry(new LogType()));
        Assert.IsType<OpaqueObject>(released.Replica.Object);
        var updated = released.Reopen(TypeRegistry.BuiltIn);
        Assert.IsType<GroupObject>(updated.Replica.Object);
        Assert.IsType<Judgement.Refused>(updated.Admit(Entry.Make(Later, updated.Log.Frontier)));
    }
}
