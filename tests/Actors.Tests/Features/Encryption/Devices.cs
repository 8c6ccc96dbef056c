using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>Devices without a network. A test carries entries between them, and so decides who has heard of what.</summary>
internal sealed class Devices : IAsyncDisposable
{
    private readonly List<HhsNode> _all = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async Task<HhsNode> NewAsync()
    {
        _all.Add(await HhsNode.StartAsync(new() { IsOffline = true }));
        return _all[^1];
    }

    /// <summary>A new device that has all entries of another one, and is then given a recovery phrase.</summary>
    public async Task<HhsNode> NewAsync(HhsNode from, string words)
    {
        var device = await NewAsync();
        await CarryAsync(from, device);
        await device.Devices.AddAsync(words, Cancel);
        await CarryAsync(device, from);
        return device;
    }

    /// <summary>A new person, who is let into an object.</summary>
    public async Task<HhsNode> MemberAsync(HhsNode owner, ContentHash id, MemberRight right = MemberRight.Write)
    {
        var member = await NewAsync();
        await (await owner.OpenAsync(id, Cancel)).AddMemberAsync(await member.Devices.CardAsync(Cancel), right, Cancel);
        await CarryAsync(owner, member, id);
        return member;
    }

    /// <summary>Gives a device the entries of some objects, or of all.</summary>
    public static async Task CarryAsync(HhsNode from, HhsNode to, params ContentHash[] ids)
    {
        await from.PrivateIndex.UpdateAsync();
        foreach (var id in ids.Length > 0 ? ids : PrivateObjects.In(from.Journal))
        {
            var news = await (await from.OpenAsync(id, Cancel)).LogAsync(Cancel).Where(entry => !to.Journal.Contains(id, entry.Hash)).ToListAsync(Cancel);
            if (news.Count > 0) await to.Objects.TakeAsync(id, news, null, Cancel);
        }
    }

    public static async Task<ContentHash> TextAsync(HhsNode node, string name, string text)
    {
        var made = await node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel);
        await made.InsertAsync(0, text);
        new LocalNames(node.Journal).Assign(name, made.Id);
        return made.Id;
    }

    public static async Task WriteAsync(HhsNode node, ContentHash id, string text) => await (await node.OpenAsync<TextHandle>(id, Cancel)).InsertAsync(0, text);

    public static async Task<string> ReadAsync(HhsNode node, ContentHash id) => await (await node.OpenAsync<TextHandle>(id, Cancel)).TextAsync();

    public static async Task<MemberAccess> AccessAsync(HhsNode node, ContentHash id) => (await (await node.OpenAsync(id, Cancel)).StatusAsync(Cancel)).Access;

    /// <summary>The recovery phrase, which is on paper alone from now on.</summary>
    public static async Task<string> WriteDownAsync(HhsNode node)
    {
        string words = (await node.Devices.WordsAsync(Cancel))!;
        await node.Devices.ForgetWordsAsync(Cancel);
        return words;
    }

    public static KeyId PersonOf(HhsNode node) => new DeviceUser(node.Journal, node.Identity).GetOrCreate().Card.Person.KeyId;

    public static ContentHash Named(HhsNode node, string name) => new LocalNames(node.Journal).All.Single(one => one.Name == name).Id;

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _all) await node.DisposeAsync();
    }
}
