//! Ids and vectors.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The id of a point or text. The node returns every id as a string.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Id {
    Integer(u64),
    String(String),
}

impl From<u64> for Id {
    fn from(id: u64) -> Self {
        Self::Integer(id)
    }
}

impl From<String> for Id {
    fn from(id: String) -> Self {
        Self::String(id)
    }
}

impl From<&str> for Id {
    fn from(id: &str) -> Self {
        Self::String(id.to_owned())
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Sparse {
    pub indices: Vec<u32>,
    #[serde(serialize_with = "finite")]
    pub values: Vec<f32>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Vector {
    Dense(#[serde(serialize_with = "finite")] Vec<f32>),
    /// A multivector, with one row per vector.
    Multi(#[serde(serialize_with = "finite")] Vec<Vec<f32>>),
    Sparse(Sparse),
}

impl From<Vec<f32>> for Vector {
    fn from(values: Vec<f32>) -> Self {
        Self::Dense(values)
    }
}

impl From<&[f32]> for Vector {
    fn from(values: &[f32]) -> Self {
        Self::Dense(values.to_vec())
    }
}

impl<const N: usize> From<[f32; N]> for Vector {
    fn from(values: [f32; N]) -> Self {
        Self::Dense(values.to_vec())
    }
}

impl From<Sparse> for Vector {
    fn from(sparse: Sparse) -> Self {
        Self::Sparse(sparse)
    }
}

pub(crate) trait Numbers: Serialize {
    fn are_finite(&self) -> bool;
}

impl Numbers for f32 {
    fn are_finite(&self) -> bool {
        self.is_finite()
    }
}

impl<T: Numbers> Numbers for Vec<T> {
    fn are_finite(&self) -> bool {
        self.iter().all(T::are_finite)
    }
}

impl<T: Numbers> Numbers for Option<T> {
    fn are_finite(&self) -> bool {
        self.iter().all(T::are_finite)
    }
}

/// Refuses NaN and infinity, which serde_json would send as `null`.
pub(crate) fn finite<S: Serializer>(numbers: &impl Numbers, serializer: S) -> Result<S::Ok, S::Error> {
    if !numbers.are_finite() {
        return Err(serde::ser::Error::custom("NaN and infinity cannot be sent as JSON"));
    }
    numbers.serialize(serializer)
}

/// The node gives an empty vector for a point that has no default vector.
pub(crate) fn none_if_empty<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Vec<f32>>, D::Error> {
    Ok(Option::<Vec<f32>>::deserialize(deserializer)?.filter(|vector| !vector.is_empty()))
}

/// All or none, or only these: the keys of a payload, or stop words.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Selection {
    All(bool),
    Only(Vec<String>),
}
