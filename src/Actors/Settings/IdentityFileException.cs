using System.Runtime.Serialization;

namespace Hhs.Actors.Settings;

/// <summary>Thrown when an identity file cannot be used. The message says what to do.</summary>
[Serializable]
public sealed class IdentityFileException : Exception, ISerializable
{
    /// <summary>Creates the exception.</summary>
    public IdentityFileException(string message, Exception? inner = null) : base(message, inner)
    {
    }

    private IdentityFileException(SerializationInfo info, StreamingContext context) : base(ExceptionText.Read(info), ExceptionText.ReadInner(info)) =>
        ExceptionText.RestoreStackTrace(info, this);

    /// <summary>Whether the passphrase was missing or wrong, so that another one may succeed.</summary>
    internal bool IsPassphraseError { get; init; }

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => ExceptionText.Write(info, this, base.Message);
}
