using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests.Private;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Tests.Samples;

/// <summary>docs/reference/ruled-spaces.md#copy-into-a-new-space. Each cheat also runs against first rules that allow everybody, where it succeeds.</summary>
public sealed class SpaceCopySample : IAsyncDisposable
{
    private readonly Devices _devices = new();
    private HhsNode _owner = null!, _copier = null!;
    private IRuledSpace<Shed> _shed = null!;
    private SpaceHandle _space = null!;

    record Tool(string By);
    record Part;
    record Shed(MapMember<Tool> Tools);
    record Copy(MapMember<Tool> Tools, MapMember<Part> Parts);

    public ValueTask DisposeAsync() => _devices.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task The_real_rules_need_every_part_and_then_bind_the_copier_too()
    {
        await CreateAsync(followsManual: true);
        var copy = await OpenAsync<Copy>(_copier);
        await copy.TransactAsync((t, tx) => tx.Put(t.Tools, "saw", new("bob")).Put(t.Parts, "1", new()));
        await Assert.ThrowsAsync<TransactionRefusedException>(() => copy.SetRulesAsync(RealRules));
        await copy.TransactAsync((t, tx) => tx.Put(t.Tools, "axe", new("cy")).Put(t.Parts, "2", new()));
        var amendment = await copy.SetRulesAsync(RealRules);
        await SealAsync(_copier);
        await Devices.CarryAsync(_owner, _copier, _space.Id);
        Assert.True(await amendment.WhenFinalAsync());

        var members = await OpenAsync<Shed>(await _devices.MemberAsync(_owner, _space.Id));
        Assert.Equal(["axe", "saw"], (await members.ReadFinalAsync(t => t.Tools)).Keys.Order());
        await Assert.ThrowsAsync<TransactionRefusedException>(() => copy.TransactAsync((t, tx) => tx.Put(t.Tools, "forged", new("bob"))));
    }

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task A_guest_cannot_amend_ahead_of_the_copy(bool followsManual)
    {
        await CreateAsync(followsManual);
        var eve = await _devices.MemberAsync(_owner, _space.Id);
        await (await eve.OpenAsync(_space.Id)).ApplyAsync(new Unchecked(RuledPayloads.Rules(EvesRules)));
        await SealAsync(eve);   // This is the best order that she can get.
        await CopyAsync();

        Assert.Equal(followsManual ? RealRules : EvesRules, await _shed.RulesAsync());
    }

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task An_owner_who_writes_and_appoints_on_a_backup_forges_no_item(bool followsManual)
    {
        await CreateAsync(followsManual);
        await using var backup = await HhsNode.StartAsync(new() { IsOffline = true, Identity = _owner.Identity });
        await Devices.CarryAsync(_owner, backup, _space.Id);
        await CopyAsync();

        var old = await backup.OpenAsync(_space.Id);
        var forgery = SpacePayloads.Transact([], [("Tools", RuledPayloads.Put("forged", Literal.Map.Of(("by", "bob"))))], isReviewed: false);
        await old.ApplyAsync(new Unchecked(forgery));
        await old.ApplyAsync(new SealMessages.Appoint("") { By = new(new DeviceUser(_owner.Journal, _owner.Identity).Secret!) });
        await SealAsync(backup);

        Assert.Equal(RealRules, await _shed.RulesAsync());
        Assert.Equal(followsManual ? ["axe", "saw"] : ["axe", "forged", "saw"], (await _shed.ReadFinalAsync(t => t.Tools)).Keys.Order());
    }

    private async Task CreateAsync(bool followsManual)
    {
        (_owner, _copier) = (await _devices.NewAsync(), await _devices.NewAsync());
        string rules = followsManual ? ManualRules.With("Parts") : OpenRules;
        _shed = await _owner.RuledSpaceAsync<Shed>("shed", rules.Replace("COPIER", $"{Devices.PersonOf(_copier)}", StringComparison.Ordinal));
        _space = await _shed.SpaceAsync();
        await _space.Object.AddMemberAsync(await _copier.Devices.CardAsync());
        await Devices.CarryAsync(_owner, _copier, _space.Id);
    }

    private async Task CopyAsync()
    {
        var copy = await OpenAsync<Copy>(_copier);
        await copy.TransactAsync((t, tx) => tx.Put(t.Tools, "saw", new("bob")).Put(t.Parts, "1", new()));
        await copy.TransactAsync((t, tx) => tx.Put(t.Tools, "axe", new("cy")).Put(t.Parts, "2", new()));
        await copy.SetRulesAsync(RealRules);
        await SealAsync(_copier);
    }

    private async Task SealAsync(HhsNode writer)
    {
        await Devices.CarryAsync(writer, _owner, _space.Id);
        await _space.SealAsync();
    }

    private Task<IRuledSpace<T>> OpenAsync<T>(HhsNode member) where T : class
    {
        new LocalNames(member.Journal).Assign("shed", _space.Id);
        return member.RuledSpaceAsync<T>("shed");
    }

    /// <summary>The command of a modified app, which does not ask the rules first.</summary>
    private sealed record Unchecked(Literal.Map Payload) : IObjectCommand
    {
        public Literal? Build(Model.Types.ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = default;
            return Payload;
        }
    }

    private const string RealRules = """{ "maps": { "Tools": { "fields": { "by": "string" }, "add": { "Lend your own.": "after.by == author" } } } }""";
    private const string EvesRules = """{ "maps": { "Tools": { "fields": { "by": "string" }, "add": {}, "remove": {} } } }""";
    private const string OpenRules = """
        { "amend": {}, "maps": { "Tools": { "fields": { "by": "string" }, "add": {} }, "Parts": { "fields": {}, "add": {} } } }
        """;
}
