using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests.Forgetting;

/// <summary>Hosts attachments for one payer, and records the deletions.</summary>
internal sealed class FakeAttachmentKeeper : IAttachmentKeeper
{
    public List<ContentHash> Deleted { get; } = [];

    public KeyId Payer { get; set; }

    /// <summary>The files that the relay has, or null for all.</summary>
    public ContentHash[]? Hosted { get; set; }

    public bool HasAny { get; private set; }

    public void Mark() => HasAny = true;

    public KeyId? PayerOf(ContentHash file) => Hosted?.Contains(file) == false ? null : Payer;

    public IReadOnlyCollection<KeyId> TakeUpgrade(ContentHash space, PublicKey owner) => [];

    public IReadOnlyList<ContentHash> FindShared() => [];

    public bool TryDelete(IReadOnlyCollection<ContentHash> files, bool areHosted)
    {
        Deleted.AddRange(files);
        return true;
    }

    public bool IsDeleting() => false;

    public bool Allow(ContentHash file) => false;

    public void OfferAgain(IReadOnlyCollection<ContentHash> files) { }
}
