using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Records how far this device has followed a space with rules into its group. It outlasts the space, which must not be joined again.</summary>
/// <param name="Space">The space. A record without a group says that the space has an owner's notice.</param>
internal sealed record UpgradeRecord(ContentHash Space)
{
    /// <summary>The group that this device has accepted, or null.</summary>
    public ContentHash? Group { get; init; }

    /// <summary>The time at which the space is deleted, in seconds since 1970. It is null until the names have moved to the group.</summary>
    public long? DeleteAt { get; init; }

    /// <summary>True once the space and its unused files are deleted.</summary>
    public bool IsDeleted { get; init; }

    public bool IsFollowed => DeleteAt is not null;

    public static UpgradeRecord? Of(IJournal journal, ContentHash space) =>
        journal.TryGetSetting(StoreKeys.Upgrade + space, out var text) ? Read(space, text) : null;

    public static List<UpgradeRecord> All(IJournal journal) => [.. journal.SettingsById(StoreKeys.Upgrade).Select(each => Read(each.Id, each.Text))];

    public void Save(IJournal journal)
    {
        var map = Literal.Map.Empty;
        if (Group is { } group) map = map.With("group", $"{group}");
        if (DeleteAt is { } time) map = map.With("deleteAt", new Literal.Number(time));
        journal.PutSetting(StoreKeys.Upgrade + Space, JsonText.Write(IsDeleted ? map.With("deleted", true) : map));
    }

    private static UpgradeRecord Read(ContentHash space, ReadOnlyMemory<byte> text)
    {
        if (!LiteralReader.TryRead(text.Span, out var literal, out _) || literal is not Literal.Map map) return new(space);
        return new(space)
        {
            Group = ContentHash.TryParse(map.Text("group"), out var group) ? group : null,
            DeleteAt = map["deleteAt"] is Literal.Number time ? (long)time.Value : null,
            IsDeleted = map.Has("deleted"),
        };
    }

    /// <summary>The advice for a call that names an upgraded space.</summary>
    public const string Advice = $"its owner has upgraded it to a group. {MessageHints.OpenGroup}";
}
